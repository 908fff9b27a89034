package io.flomd.raft;

import io.flomd.cluster.ReplicatedStateMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A single-node cluster that runs as a separate process: {@code CountingNode DIRECTORY PORT}. Each of several threads
 * increments a counter as fast as the log accepts entries. The process prints the counters at startup, and then
 * periodically their acknowledged values. It exits if an entry skips or repeats a value.
 */
final class CountingNode implements ReplicatedStateMachine {
    static final int THREADS = 8;
    static final String BEGINS = "begins with";
    static final String ACKNOWLEDGED = "acknowledged";

    private static final int SNAPSHOT_BYTES = 65_536;

    private static final int LEVEL = 2;
    private static final int FATAL_ERROR_STATUS = 70;
    private static final int REPORT_EVERY = 50;

    private final long[] counts = new long[THREADS];
    private final long[] acknowledged = new long[THREADS];
    private final CountDownLatch leads = new CountDownLatch(1);

    public static void main(String[] arguments) throws Exception {
        TestNodes.silenceRatis();
        NodeAddress own = new NodeAddress("n1", "127.0.0.1:" + arguments[1]);
        NodeSettings settings = new NodeSettings(
                own.name(),
                List.of(own),
                Path.of(arguments[0]),
                true,
                "127.0.0.1",
                Integer.parseInt(arguments[1]),
                Duration.ofMillis(300),
                Duration.ofSeconds(10),
                SNAPSHOT_BYTES,
                new NodeSettings.Release("of the test", LEVEL));
        CountingNode node = new CountingNode();
        RatisLog log = new RatisLog(settings, null, why -> true, CountingNode::end);
        log.start(node);
        node.leads.await();
        System.arraycopy(node.counts, 0, node.acknowledged, 0, THREADS);
        System.out.println(BEGINS + text(node.counts));
        for (int i = 0; i < THREADS; i++) {
            int thread = i;
            new Thread(() -> node.count(log, thread)).start();
        }
    }

    @Override
    public String removal(String node) {
        return "";
    }

    @Override
    public void setRemoval(String node, String why) {
        throw new IllegalStateException("nobody is removed here");
    }

    private static void end(String where, Throwable cause) {
        System.out.println(where + ": " + cause);
        Runtime.getRuntime().halt(FATAL_ERROR_STATUS);
    }

    private static String text(long[] numbers) {
        // The final dot marks a complete line, because a killed process may print only part of one.
        return LongStream.of(numbers).mapToObj(Long::toString).collect(Collectors.joining(" ", " ", " ."));
    }

    private void count(RatisLog log, int thread) {
        try {
            for (long next = counts[thread] + 1; ; next++) {
                byte[] entry = ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                        .putInt(thread)
                        .putLong(next)
                        .array();
                log.propose(entry).toCompletableFuture().get();
                synchronized (acknowledged) {
                    acknowledged[thread] = next;
                    if (LongStream.of(acknowledged).sum() % REPORT_EVERY == 0) {
                        System.out.println(ACKNOWLEDGED + text(acknowledged));
                    }
                }
            }
        } catch (ExecutionException | InterruptedException e) {
            end("counting", e);
        }
    }

    @Override
    public void apply(long term, long index, byte[] entry) {
        ByteBuffer in = ByteBuffer.wrap(entry);
        int thread = in.getInt();
        long number = in.getLong();
        if (number != counts[thread] + 1) {
            throw new IllegalStateException(number + " after " + counts[thread] + " at entry " + index);
        }
        counts[thread] = number;
    }

    @Override
    public void restore(long index, Iterator<byte[]> segments) {
        ByteBuffer.wrap(segments.next()).asLongBuffer().get(counts);
    }

    @Override
    public Iterator<byte[]> segments() {
        ByteBuffer out = ByteBuffer.allocate(THREADS * Long.BYTES);
        out.asLongBuffer().put(counts);
        return List.of(out.array()).iterator();
    }

    @Override
    public int level() {
        return LEVEL;
    }

    @Override
    public long nowMicros() {
        return 0;
    }

    @Override
    public void confirmTime(long micros) {}

    @Override
    public void onLeader(boolean isLeader, long term) {
        if (isLeader) {
            leads.countDown();
        }
    }

    @Override
    public void onMessage(byte[] message) {
        throw new UnsupportedOperationException(Arrays.toString(message));
    }
}
