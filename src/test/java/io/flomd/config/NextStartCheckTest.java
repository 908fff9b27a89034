package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.tls.TestAuthority;
import io.flomd.tls.TlsFiles;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class NextStartCheckTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    /** @param content null if the file is deleted */
    private record Mistake(Path file, @Nullable String content, String cause) {}

    @Test
    void reportsEachFileThatWouldPreventStartUntilItIsCorrected(CapturedOutput output) throws IOException {
        TlsFiles tls = new TestAuthority(folder).files("server");
        Path settings = Files.writeString(folder.resolve("settings.yml"), "flom.discovery.enabled: false");
        Path conf = Files.writeString(folder.resolve("flom.conf"), "[Daemon]\n");
        Path clients = Files.writeString(folder.resolve("clients"), "a line that is skipped\nweb1 0123456789abcdef");
        try (ConfigurableApplicationContext server = StartTest.start(
                "--spring.config.additional-location=" + settings,
                "--flom.config-file=" + conf,
                "--flom.admin.clients-file=" + clients,
                "--flom.tls.client-auth=token",
                "--flom.tls.certificate=" + tls.certificate(),
                "--flom.tls.private-key=" + tls.privateKey())) {
            for (Mistake mistake : List.of(
                    new Mistake(settings, "flom: [", "is not valid YAML"),
                    new Mistake(settings, "flom.server.max-conections: 5", "unknown setting"),
                    new Mistake(settings, "flom.server.max-connections: 0", "max-connections = 0: invalid value"),
                    new Mistake(settings, "flom.server.drain-timeout: 30", "drain-timeout = 30: invalid value"),
                    new Mistake(settings, "flom.access.rules: [permit all]", "flom.access.rules[0]"),
                    new Mistake(settings, "flom.cluster.node: n1", "but no members"),
                    new Mistake(
                            settings,
                            "flom.cluster: {data-directory: data, election-timeout: 5s}",
                            "election timeouts"),
                    new Mistake(settings, "server.ssl.bundle: missing", "cannot set up HTTPS"),
                    new Mistake(settings, null, "cannot be found"),
                    new Mistake(conf, "[Daemon]\nUnicastPort=many\n", "flom.config-file"),
                    new Mistake(tls.certificate(), "broken", "contains no PEM certificate"),
                    new Mistake(clients, null, "flom.admin.clients-file"))) {
                check(server, mistake, output);
            }
        }
    }

    private static void check(ConfigurableApplicationContext server, Mistake mistake, CapturedOutput output)
            throws IOException {
        NextStartCheck check = server.getBean(NextStartCheck.class);
        String valid = Files.readString(mistake.file);
        Files.delete(mistake.file);
        if (mistake.content != null) {
            Files.writeString(mistake.file, mistake.content);
        }
        check.check();
        assertThat(blocked(server)).as(mistake.cause).isOne();
        assertThat(check.health().getStatus()).isEqualTo(Status.UP);
        assertThat(check.health().getDetails()).containsEntry("changedFiles", List.of(mistake.file.toString()));
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(
                                output.getAll().lines().filter(line -> line.contains("the next start would fail")))
                        .anyMatch(line -> line.contains(mistake.cause)));

        Files.writeString(mistake.file, valid);
        check.check();
        assertThat(blocked(server)).as(output::getAll).isZero();
    }

    @Test
    void noticesBrokenBundleByItselfAndAgreesWithRealStart() throws IOException {
        TlsFiles tls = new TestAuthority(folder).files("server");
        String[] arguments = {
            "--flom.discovery.enabled=false",
            "--flom.tls.bundle=locks",
            "--spring.ssl.bundle.pem.locks.keystore.certificate=file:" + tls.certificate(),
            "--spring.ssl.bundle.pem.locks.keystore.private-key=" + tls.privateKey(),
            "--spring.ssl.bundle.pem.locks.truststore.certificate=" + tls.caCertificate()
        };
        try (ConfigurableApplicationContext server = StartTest.start(arguments)) {
            assertThat(new StartRehearsal(server.getEnvironment()).problem()).isNull();
            Files.writeString(tls.certificate(), "broken");
            await().atMost(LIMIT).until(() -> blocked(server) == 1);
        }
        assertThatThrownBy(() -> StartTest.start(arguments).close()).hasStackTraceContaining("certificate");
    }

    private static double blocked(ConfigurableApplicationContext server) {
        return server.getBean(MeterRegistry.class)
                .get("flom.next.start.blocked")
                .gauge()
                .value();
    }
}
