package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.config.SystemdConfiguration.NotifySocket;
import io.flomd.config.SystemdConfiguration.SystemdReports;
import io.flomd.image.SystemdNotifySocket;
import io.flomd.observability.ServiceStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class SystemdReportsTest {
    private static final Duration SHORTLY = Duration.ofMillis(1);

    private final List<String> messages = new ArrayList<>();
    private ServiceStatus status = of(null);
    private final SystemdReports reports =
            new SystemdReports(messages::add, () -> status, Duration.ofHours(2).plusSeconds(1));

    @Test
    void tellsSystemdThatServerIsReadyWhenItCanServeLocks() {
        reports.report(Duration.ZERO);
        reports.report(SHORTLY);
        assertThat(messages).containsExactly("READY=1\nSTATUS=serving locks on 127.0.0.1 port 28015");
    }

    @Test
    void reportsReadyAfterOneMinuteEvenIfPeersAreMissing() {
        status = of("waits for n2");
        reports.report(Duration.ZERO);
        reports.report(SystemdReports.MAX_START.minusNanos(1));
        assertThat(messages).containsExactly("STATUS=not accepting clients: waits for n2");
        reports.report(SystemdReports.MAX_START);
        assertThat(messages).endsWith("READY=1\nSTATUS=not accepting clients: waits for n2");
        status = of(null);
        reports.report(SystemdReports.MAX_START.plus(SHORTLY));
        assertThat(messages).hasSize(3).endsWith("READY=1\nSTATUS=serving locks on 127.0.0.1 port 28015");
    }

    @Test
    void asksSystemdForMoreTimeToStop() {
        reports.end();
        reports.end();
        reports.report(SHORTLY);
        assertThat(messages)
                .singleElement()
                .asString()
                .startsWith("STOPPING=1\nEXTEND_TIMEOUT_USEC=7231000000\nSTATUS=");
    }

    @Test
    void escapesAndTruncatesStatusTextSentToSystemd() {
        status = of("removed: x\nMAINPID=1 " + "ä".repeat(5000));
        reports.report(Duration.ZERO);
        assertThat(messages)
                .singleElement()
                .asString()
                .contains("x\\nMAINPID=1 ä")
                .doesNotContain("\n");
        assertThat(messages.get(0).getBytes(java.nio.charset.StandardCharsets.UTF_8))
                .hasSizeLessThan(4096);
    }

    @Test
    void notifiesSystemdThroughAbstractUnixSocket() {
        String name = "flomd-" + UUID.randomUUID();
        try (SystemdNotifySocket systemd = new SystemdNotifySocket("\0" + name);
                NotifySocket socket = new NotifySocket("@" + name)) {
            socket.send("READY=1");
            await().untilAsserted(() -> assertThat(systemd.lines()).containsExactly("READY=1"));
        }
    }

    @Test
    void logsFailureWhenNotifySocketIsMissing(@TempDir Path folder, CapturedOutput output) {
        try (NotifySocket socket = new NotifySocket(folder + "/none")) {
            socket.send("READY=1");
            await().untilAsserted(() -> assertThat(output)
                    .contains("cannot send the status to systemd at NOTIFY_SOCKET=" + folder + "/none: "));
        }
    }

    @Test
    void keepsSendingPeriodicStatusToSystemdAfterOneAttemptFails(@TempDir Path folder) {
        AtomicInteger tried = new AtomicInteger();
        try (NotifySocket socket = new NotifySocket(folder + "/none")) {
            socket.repeat(
                    () -> {
                        if (tried.incrementAndGet() == 1) {
                            throw new IllegalStateException("planted");
                        }
                    },
                    Duration.ofMillis(1));
            await().untilAsserted(() -> assertThat(tried).hasValueGreaterThan(1));
        }
    }

    private static ServiceStatus of(@Nullable String unready) {
        ServiceStatus.Cluster node = new ServiceStatus.Cluster("n1", false, unready, null, 0, 0, null);
        return new ServiceStatus("127.0.0.1", 28015, true, false, null, null, node);
    }
}
