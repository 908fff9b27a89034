package io.flomd.peers;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Waits until other programs stop using the processors. It stops waiting ten minutes after its creation, or after the
 * time set by {@code -Dquiet.minutes}.
 */
final class QuietMachine {
    /** The CPU load above which the machine counts as busy. The benchmark's own processes use about 10 % when idle. */
    private static final double BUSY = 0.2;

    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final long limit = System.nanoTime() + TimeUnit.MINUTES.toNanos(Integer.getInteger("quiet.minutes", 10));

    void await() {
        double load;
        do {
            // Discard the first reading, because each call returns the load since the previous call.
            system.getCpuLoad();
            LockSupport.parkNanos(SAMPLE_NANOS);
            load = system.getCpuLoad();
            System.err.printf(Locale.ROOT, "processors %.0f %% busy%n", 100 * load);
        } while (load > BUSY && System.nanoTime() < limit);
    }
}
