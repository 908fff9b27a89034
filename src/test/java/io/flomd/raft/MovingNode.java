package io.flomd.raft;

import static org.awaitility.Awaitility.await;

import io.flomd.config.ProcessSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;

/** Process in which a node moves to another address. Prints the milliseconds until it was reached there by its name. */
final class MovingNode {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private MovingNode() {}

    /** @param args hosts file of this JVM */
    public static void main(String[] args) throws Exception {
        ProcessSettings.followMovedHosts();
        Path hosts = Path.of(args[0]);
        Files.writeString(hosts, "127.0.0.2 moving\n");
        int port;
        try (AnsweringNode before = new AnsweringNode("127.0.0.2", 0, null, "before")) {
            port = before.port();
            try (NodeLink link = new NodeLink("moving:" + port, null)) {
                System.out.println(ask(link));
                before.close();
                Files.writeString(hosts, "127.0.0.3 moving\n");
                try (AnsweringNode after = new AnsweringNode("127.0.0.3", port, null, "after")) {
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
