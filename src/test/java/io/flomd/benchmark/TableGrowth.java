package io.flomd.benchmark;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import java.util.Arrays;
import java.util.Locale;
import java.util.Random;

/**
 * Measures the time to acquire and release a lock in a table with 1,000 to 1,000,000 resources, holders or waiters, and
 * the heap that each of them uses. {@code src/docs/development/benchmarks.md} explains how to run it.
 */
final class TableGrowth {
    private static final int[] SIZES = {1_000, 10_000, 100_000, 1_000_000};
    private static final int MIN_SIZE_FOR_HEAP_FIGURE = 100_000;
    private static final int CYCLES = 300_000;
    private static final ResourceName ONE = ResourceName.of("one");

    /** The kind of entry that fills the table. */
    private enum Crowd {
        /** Each resource has one reader. The measured client takes a read lock on a random resource. */
        RESOURCES("resources that a client holds"),
        /** All clients hold a read lock on the same resource, and the measured client takes another one. */
        HOLDERS("holders of one resource"),
        /** The holder releases, the first waiter is granted the lock, and the last holder requests it again. */
        WAITERS("waiters in one line");

        private final String text;

        Crowd(String text) {
            this.text = text;
        }
    }

    private final Crowd crowd;
    private final int size;
    private final Random random = new Random(1);
    private final LockTable table;
    /** The sequence number of each session's last command. */
    private final long[] numbers;

    private final ResourceName[] names;
    private long nowMicros = 1_000_000;
    private int turn;

    private TableGrowth(Crowd crowd, int size) {
        this.crowd = crowd;
        this.size = size;
        LockLimits limits = LockLimits.INITIAL;
        for (TableLimit limit :
                new TableLimit[] {TableLimit.RESOURCES, TableLimit.WAITERS_PER_RESOURCE, TableLimit.LOCKS_PER_SESSION
                }) {
            limits = limits.with(limit, 2L * size);
        }
        table = new LockTable(limits.with(TableLimit.TABLE_BYTES, Long.MAX_VALUE / 2), TableZone.UTC, 1);
        numbers = new long[size + 1];
        names = new ResourceName[crowd == Crowd.RESOURCES ? size : 1];
        for (int i = 0; i < names.length; i++) {
            names[i] = crowd == Crowd.RESOURCES ? ResourceName.of("resource" + i) : ONE;
        }
    }

    public static void main(String[] args) {
        System.out.println("| beside | number | locks/s | 99th percentile | bytes for each |");
        System.out.println("|---|---|---|---|---|");
        for (Crowd crowd : Crowd.values()) {
            // Warm up the JIT compiler before the smallest size is measured.
            new TableGrowth(crowd, SIZES[0]).measure();
            for (int size : SIZES) {
                System.out.printf(
                        Locale.ROOT, "| %s | %,d | %s |%n", crowd.text, size, new TableGrowth(crowd, size).measure());
            }
        }
    }

    private String measure() {
        long before = usedBytes();
        for (int i = 0; i <= size; i++) {
            open(i);
            if (i < size) {
                acquire(i, names[i % names.length]);
            }
        }
        long bytes = (usedBytes() - before) / size;
        long[] nanos = new long[CYCLES];
        for (int i = -CYCLES; i < CYCLES; i++) {
            long begun = System.nanoTime();
            cycle();
            nanos[Math.max(0, i)] = System.nanoTime() - begun;
        }
        double seconds = Arrays.stream(nanos).sum() / 1e9;
        Arrays.sort(nanos);
        return String.format(
                Locale.ROOT,
                "%,.0f | %.1f µs | %s",
                CYCLES / seconds,
                nanos[CYCLES * 99 / 100] / 1e3,
                // Omit the heap figure for small tables, where the measurement noise is as large as the figure itself.
                size < MIN_SIZE_FOR_HEAP_FIGURE ? "" : bytes);
    }

    private void cycle() {
        if (crowd == Crowd.WAITERS) {
            release(turn, ONE);
            acquire(turn, ONE);
            turn = (turn + 1) % size;
        } else {
            ResourceName name = names[random.nextInt(names.length)];
            acquire(size, name);
            release(size, name);
        }
    }

    private void open(int client) {
        table.apply(
                new LockCommand.OpenSession(session(client), nowMicros, new SessionInfo("test", "client", null, 0)));
    }

    private void acquire(int client, ResourceName name) {
        LockMode mode = crowd == Crowd.WAITERS ? LockMode.EX : LockMode.CR;
        table.apply(new LockCommand.Acquire(
                session(client), ++numbers[client], ++nowMicros, new AcquireRequest(name, mode, 1, true, true, 0)));
    }

    private void release(int client, ResourceName name) {
        table.apply(new LockCommand.Release(session(client), ++numbers[client], ++nowMicros, name, false));
    }

    private static SessionId session(int client) {
        return new SessionId(0, client + 1L);
    }

    /**
     * Returns the used heap. It runs the garbage collector twice, because some unreachable objects are freed only by a
     * second collection.
     */
    private static long usedBytes() {
        System.gc();
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
