package io.flomd.network.matrix;

import static org.awaitility.Awaitility.await;

import io.flomd.network.Host;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Reads from the kernel when processes last heard from their servers, which tells when the next heartbeats are due. */
final class Heartbeats {
    /** The time in which a client reads a heartbeat, or by which a heartbeat can be late. */
    private static final long AFTER_MILLIS = 500;

    /** The time in which a fault strikes and the kernel closes the sockets of a killed process. */
    private static final long BEFORE_MILLIS = 1_500;

    private static final Pattern SILENCE = Pattern.compile(" lastrcv:(\\d+)");

    private Heartbeats() {}

    /** Waits until all these processes are between two heartbeats. */
    static void awaitGap(Host host, List<Long> pids) {
        await("a gap between the heartbeats of the processes " + pids)
                .atMost(Job.START_LIMIT)
                .pollDelay(Duration.ZERO)
                .until(() -> host.run("ss", "-HOtinp", "state", "established"), sockets -> isGap(sockets, pids));
    }

    /** @param sockets the output of {@code ss}, with one line for each socket */
    static boolean isGap(String sockets, List<Long> pids) {
        return sockets.lines()
                .filter(socket -> pids.stream().anyMatch(pid -> socket.contains("pid=" + pid + ",")))
                .mapToLong(socket -> silenceMillis(socket) % Timers.HEARTBEAT)
                .allMatch(phase -> phase >= AFTER_MILLIS && phase <= Timers.HEARTBEAT - BEFORE_MILLIS);
    }

    /** {@code ss} omits a value of 0. */
    private static long silenceMillis(String socket) {
        return SILENCE.matcher(socket)
                .results()
                .mapToLong(field -> Long.parseLong(field.group(1)))
                .findFirst()
                .orElse(0);
    }
}
