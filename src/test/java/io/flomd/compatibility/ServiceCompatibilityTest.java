package io.flomd.compatibility;

import io.flomd.FlomApplication;
import io.flomd.cli.CommandRun;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.resource.LockMode;
import io.flomd.server.FlomServer;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The service starts with the application.yml of the latest release, and that release's HTTP requests and command lines
 * still get the same results.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ServiceCompatibilityTest {
    private static final String COMMAND_LINES = "command-lines.txt";
    private static final Pattern WORD = Pattern.compile("(?:'[^']*'|[^' ])+");

    private ConfigurableApplicationContext service;
    private InetSocketAddress locks;
    private URI http;

    @TempDir
    private Path folder;

    @BeforeAll
    void start() throws IOException {
        service = new SpringApplication(FlomApplication.class)
                .run(
                        "--spring.config.additional-location="
                                + Release.settings().toUri(),
                        "--flom.daemon.unicast-port=0",
                        "--flom.daemon.multicast-port=0",
                        "--server.port=0");
        locks = Objects.requireNonNull(service.getBean(FlomServer.class).address());
        http = URI.create("http://127.0.0.1:" + service.getEnvironment().getProperty("local.server.port"));
    }

    @AfterAll
    void stop() {
        service.close();
    }

    @Test
    void httpRoutesStillReturnEveryFieldOfLatestRelease() throws IOException, InterruptedException {
        BackwardCompatibilityTest.compare(
                "http.txt", Today.routes(http, locks), BackwardCompatibilityTest::asksForMore);
    }

    /**
     * Each recorded line has three parts: the command's exit status, the text that the command wrote to a file, and its
     * arguments.
     */
    @Test
    void cliOutputStaysBackwardCompatible() throws IOException, InterruptedException {
        // The recorded command lines include "-n lo".
        SystemRequirements.requireInterfaceLo();
        Set<String> today = new LinkedHashSet<>();
        ServerAddress address = new ServerAddress.Tcp("127.0.0.1", locks.getPort());
        try (FlomClient holder = new FlomClient(ClientSettings.of(address))) {
            holder.acquire(LockRequest.of("busy"));
            holder.acquire(LockRequest.of("read").withMode(LockMode.PR));
            holder.acquire(LockRequest.of("/tree/branch"));
            for (String line : Files.readAllLines(Release.file(COMMAND_LINES))) {
                today.add(run(line.split(" \\| ", 3)[2]));
            }
        }
        BackwardCompatibilityTest.compare(COMMAND_LINES, today, (line, released) -> false);
    }

    private String run(String line) throws IOException {
        Path written = folder.resolve("written");
        Files.deleteIfExists(written);
        Path conf = Files.writeString(folder.resolve("conf"), "[Resource]\nName=busy\nTimeout=0\n");
        Path tls = Files.writeString(folder.resolve("tls"), "[TLS]\nTlsCertificat=/etc/cert.pem\n");
        List<String> arguments =
                new ArrayList<>(List.of("-a", "127.0.0.1", "-p", Integer.toString(locks.getPort()), "-d", "0"));
        Matcher word = WORD.matcher(line.replace("{out}", written.toString())
                .replace("{trace}", folder.resolve("trace").toString())
                .replace("{conf}", conf.toString())
                .replace("{tls}", tls.toString())
                .replace("{http}", http.toString()));
        while (word.find()) {
            arguments.add(word.group().replace("'", ""));
        }
        CommandRun run = CommandRun.in(folder.resolve("home"), Map.of(), arguments.toArray(String[]::new));
        boolean writes = line.contains("> {out}") && Files.exists(written);
        return run.exitStatus() + " | " + (writes ? Files.readString(written).strip() : "") + " | " + line;
    }
}
