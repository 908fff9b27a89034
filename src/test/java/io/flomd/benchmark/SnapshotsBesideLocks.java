package io.flomd.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/**
 * Measures the lock latency while the nodes of a cluster write snapshots of a large table, and the time that a
 * restarted node needs to catch up. A background load makes the log grow until snapshots are taken. Requires a C
 * compiler and 18 GB of memory.
 *
 * <p>Usage: {@code SnapshotsBesideLocks flomd.jar [held [minutes]]}, where {@code minutes} limits the run time.
 */
public final class SnapshotsBesideLocks {
    private static final int HEAP_MEGABYTES = 6_000;
    private static final int LOCKS_PER_CONNECTION = 10_000;
    private static final int FILLERS = 8;
    private static final int SNAPSHOTS = 3;
    private static final double LOAD_SECONDS = 5;
    private static final String DRAFT = "snapshot.draft";

    private final NodeProcesses nodes;
    private final Path folder;
    private final long endNanos;
    private final List<LoadClient> holders = Collections.synchronizedList(new ArrayList<>());
    private final LongStream.Builder duringSnapshots = LongStream.builder();
    private final LongStream.Builder without = LongStream.builder();
    private volatile boolean isOver;

    private SnapshotsBesideLocks(NodeProcesses nodes, Path folder, int minutes) {
        this.nodes = nodes;
        this.folder = folder;
        this.endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(minutes);
    }

    public static void main(String[] arguments) throws Exception {
        int held = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 1_000_000;
        int minutes = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 10;
        Path folder = Files.createTempDirectory("flomd-snapshots");
        ExecutorService threads = Executors.newCachedThreadPool();
        try (NodeProcesses nodes = new NodeProcesses(arguments[0], HEAP_MEGABYTES, folder)) {
            nodes.awaitReady();
            SnapshotsBesideLocks run = new SnapshotsBesideLocks(nodes, folder, minutes);
            long begun = System.nanoTime();
            run.fill(threads, held);
            System.out.printf("%,d locks are held after %.0f s%n", held, secondsSince(begun));
            run.measure(threads);
            run.catchUp();
        } finally {
            threads.shutdownNow();
            FileSystemUtils.deleteRecursively(folder);
        }
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private void fill(ExecutorService threads, int locks) throws Exception {
        int port = nodes.leader().lockPort();
        List<Callable<Void>> parts = new ArrayList<>();
        for (int i = 0; i < locks / LOCKS_PER_CONNECTION; i++) {
            String prefix = "held" + i + "x";
            parts.add(() -> {
                // Connect only when the task runs, because the server closes connections that send no first message in
                // time.
                LoadClient client = new LoadClient(port, 1, null);
                holders.add(client);
                client.hold(LOCKS_PER_CONNECTION, prefix);
                return null;
            });
        }
        ExecutorService fillers = Executors.newFixedThreadPool(FILLERS);
        try {
            for (Future<Void> part : fillers.invokeAll(parts)) {
                part.get();
            }
        } finally {
            fillers.shutdownNow();
        }
    }

    /** Whether a node is writing a snapshot now. */
    private static boolean isWriting(List<Path> drafts) {
        return drafts.stream().anyMatch(Files::exists);
    }

    private List<Path> drafts() throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(path -> path.endsWith("tmp"))
                    .map(path -> path.resolve(DRAFT))
                    .toList();
        }
    }

    private void measure(ExecutorService threads) throws Exception {
        ServerProcess leader = nodes.leader();
        LoadPrograms programs = new LoadPrograms();
        LoadTarget target = new LoadTarget("leader", "flom", leader.pid(), leader.lockPort(), false, () -> {});
        Future<Double> load = threads.submit(() -> {
            double perSecond = 0;
            while (!isOver) {
                perSecond = programs.measure(target, "own 32 16", LOAD_SECONDS).perSecond();
            }
            return perSecond;
        });
        List<Path> drafts = drafts();
        int snapshots = 0;
        boolean wasWriting = false;
        long writingNanos = 0;
        try (LoadClient client = new LoadClient(leader.lockPort(), 1, "other")) {
            while (snapshots < SNAPSHOTS * drafts.size() && System.nanoTime() < endNanos) {
                boolean isWriting = isWriting(drafts);
                long start = System.nanoTime();
                client.lockAndUnlock();
                long nanos = System.nanoTime() - start;
                (isWriting || isWriting(drafts) ? duringSnapshots : without).add(nanos);
                writingNanos += isWriting ? nanos : 0;
                snapshots += wasWriting && !isWriting ? 1 : 0;
                wasWriting = isWriting;
            }
        }
        isOver = true;
        System.out.printf(
                "%.0f other locks a second, %d times snapshots, %.1f s in all%n",
                load.get(), snapshots, writingNanos / 1e9);
        print("without a snapshot", without.build().toArray());
        print("while snapshots are written", duringSnapshots.build().toArray());
    }

    private static void print(String what, long[] nanos) {
        Arrays.sort(nanos);
        if (nanos.length == 0) {
            System.out.println(what + ": never");
            return;
        }
        System.out.printf(
                "%s: median %.1f ms, 99th of 100 %.1f ms, slowest %.1f ms (%d)%n",
                what,
                nanos[nanos.length / 2] / 1e6,
                nanos[nanos.length * 99 / 100] / 1e6,
                nanos[nanos.length - 1] / 1e6,
                nanos.length);
    }

    /** Kills a follower, acquires more locks, and measures how long the follower takes to catch up after a restart. */
    private void catchUp() throws IOException {
        String follower = nodes.nameOfOne(false);
        int port = nodes.leader().lockPort();
        nodes.kill(follower);
        try (LoadClient client = new LoadClient(port, 1, "meanwhile")) {
            client.hold(LOCKS_PER_CONNECTION, "meanwhile");
            long begun = System.nanoTime();
            nodes.start(follower);
            double upSeconds = secondsSince(begun);
            nodes.awaitReady();
            System.out.printf(
                    "a node that was away is up after %.1f s and takes clients after %.1f s%n",
                    upSeconds, secondsSince(begun));
        }
        for (LoadClient holder : holders) {
            holder.close();
        }
    }
}
