package io.flomd.raft;

import static org.awaitility.Awaitility.await;

import io.flomd.config.ProcessSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;

/**
 * A program that moves a node to another IP address, and prints how many milliseconds it took to reach the node again
 * by its host name.
 */
final class MovingNode {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private MovingNode() {}

    /** @param args hosts file of this JVM */
    public static void main(String[] args) throws Exception {
        ProcessSettings.followMovedHosts();
        Path hosts = Path.of(args[0]);
        Files.writeString(hosts, "127.0.0.2 moving\n");
        int port;
        try (StubNode before = new StubNode("127.0.0.2", 0, null, "before")) {
            port = before.port();
            try (NodeLink link = new NodeLink("moving:" + port, null)) {
                System.out.println(ask(link));
                before.close();
                Files.writeString(hosts, "127.0.0.3 moving\n");
                try (StubNode after = new StubNode("127.0.0.3", port, null, "after")) {
                    long moved = System.nanoTime();
                    String answer = ask(link);
                    System.out.println(after.port() == port ? answer : "elsewhere");
                    System.out.println(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - moved));
                }
            }
        }
    }

    private static String ask(NodeLink link) {
        return await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(
                        () -> Utf8.decode(link.call(NodeMessages.CHANGE, Utf8.encode("?"), TIMEOUT)),
                        answer -> !answer.isEmpty());
    }
}
