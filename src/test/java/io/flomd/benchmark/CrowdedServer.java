package io.flomd.benchmark;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Measures how much idle and slow connections delay an active client. It alternates between an empty server and a
 * server with IDLE idle connections and SLOW connections that send one byte per second. It fails if the 99th percentile
 * of the latency more than doubles.
 *
 * <p>Usage: {@code CrowdedServer flomd.jar IDLE SLOW SECONDS}
 */
public final class CrowdedServer {
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MAX_RATIO = 2;

    private final int port;
    private final List<SocketChannel> idle = new ArrayList<>();
    private final SocketChannel[] slow;
    private final int[] sent;
    private final CountDownLatch finished = new CountDownLatch(1);
    private long cutOff;

    private CrowdedServer(int port, int slowCount) {
        this.port = port;
        this.slow = new SocketChannel[slowCount];
        this.sent = new int[slowCount];
    }

    public static void main(String[] arguments) throws Exception {
        int idleCount = Integer.parseInt(arguments[1]);
        String connectionLimit = "--flom.server.max-connections=" + 2 * (idleCount + 1000);
        try (ServerProcess crowded = new ServerProcess(arguments[0], connectionLimit);
                ServerProcess empty = new ServerProcess(arguments[0], connectionLimit);
                LoadClient one = new LoadClient(crowded.lockPort(), 1, null);
                LoadClient other = new LoadClient(empty.lockPort(), 1, null)) {
            CrowdedServer crowd = new CrowdedServer(crowded.lockPort(), Integer.parseInt(arguments[2]));
            crowd.openIdleConnections(idleCount);
            Thread slowOnes = new Thread(crowd::sendSlowly, "slow");
            slowOnes.start();
            // Warm up the JIT compiler of both servers.
            measure(one, other, 5);
            long[][] nanos = measure(one, other, Integer.parseInt(arguments[3]));
            crowd.finished.countDown();
            slowOnes.join();
            double ratio = (double) percentile(nanos[0], 99) / percentile(nanos[1], 99);
            System.out.printf(
                    "%d idle and %s slow connections (%d of these cut off and replaced): p50 %.0f us, p99 %.0f us;"
                            + " without them p50 %.0f us, p99 %.0f us; %.2f times%n",
                    idleCount,
                    arguments[2],
                    crowd.cutOff,
                    percentile(nanos[0], 50) / 1e3,
                    percentile(nanos[0], 99) / 1e3,
                    percentile(nanos[1], 50) / 1e3,
                    percentile(nanos[1], 99) / 1e3,
                    ratio);
            if (!(ratio <= MAX_RATIO)) {
                throw new IllegalStateException("that is more than allowed");
            }
        }
    }

    /** Opens connections that each acquire one lock and then stay idle. */
    private void openIdleConnections(int count) throws IOException {
        ByteBuffer answer = ByteBuffer.allocate(1024);
        for (int i = 0; i < count; i++) {
            SocketChannel client = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
            client.write(ByteBuffer.wrap(LoadClient.lockMessage("idle" + i)));
            if (client.read(answer.clear()) < 0) {
                throw new IOException("connection " + i + " is not served");
            }
            idle.add(client);
        }
    }

    private void sendSlowly() {
        byte[] message = LoadClient.lockMessage("slow");
        try {
            do {
                for (int i = 0; i < slow.length; i++) {
                    sendOne(i, message);
                }
            } while (!finished.await(1, TimeUnit.SECONDS));
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Sends the next byte of the message. Reconnects if the server has closed the connection, which it does when no
     * complete message arrives in time.
     */
    private void sendOne(int i, byte[] message) throws IOException {
        try {
            if (slow[i] != null && sent[i] < message.length) {
                slow[i].write(ByteBuffer.wrap(message, sent[i]++, 1));
                return;
            }
        } catch (IOException closedByServer) {
            cutOff++;
            slow[i].close();
        }
        slow[i] = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
        sent[i] = 0;
    }

    /** Alternates between two servers, and returns the sorted durations of the lock cycles on each, in nanoseconds. */
    static long[][] measure(LoadClient one, LoadClient other, int seconds) throws IOException {
        LoadClient[] clients = {one, other};
        long[][] nanos = {new long[1 << 20], new long[1 << 20]};
        int[] counts = new int[2];
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (int turn = 0; System.nanoTime() < end; turn ^= 1) {
            long turnEnd = System.nanoTime() + TURN_NANOS;
            for (long begin = System.nanoTime();
                    begin < turnEnd && counts[turn] < nanos[turn].length;
                    begin = System.nanoTime()) {
                clients[turn].lockAndUnlock();
                nanos[turn][counts[turn]++] = System.nanoTime() - begin;
            }
        }
        for (int i = 0; i < nanos.length; i++) {
            nanos[i] = Arrays.copyOf(nanos[i], counts[i]);
            Arrays.sort(nanos[i]);
        }
        return nanos;
    }

    static long percentile(long[] sorted, int percent) {
        return sorted[(int) ((long) sorted.length * percent / 100)];
    }
}
