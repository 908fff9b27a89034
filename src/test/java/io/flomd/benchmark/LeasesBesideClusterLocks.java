package io.flomd.benchmark;

import io.flomd.benchmark.LoadPrograms.Figures;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.LeaseRequestAttributes;
import io.flomd.wire.MessageWriter;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.springframework.util.FileSystemUtils;

/**
 * Measures how much lease renewals slow down a three-node cluster. It measures the lock throughput of 64 connections to
 * the leader, alternately with and without renewals.
 *
 * <p>Usage: {@code LeasesBesideClusterLocks flomd.jar LEASES [rounds]}
 */
public final class LeasesBesideClusterLocks implements Runnable, AutoCloseable {
    private static final long TTL_MILLIS = 30_000;
    private static final int RENEWALS_IN_TTL = 3;
    private static final int WARM_UP_ROUNDS = 10;
    private static final String LOAD = "own 64 1";
    private static final long PAUSE_NANOS = 10_000_000;
    private static final byte[] END = "</msg>".getBytes(StandardCharsets.US_ASCII);

    private final List<byte[]> renewals = new ArrayList<>();
    private final Socket socket;
    private volatile boolean renews;
    private volatile boolean isOver;

    private LeasesBesideClusterLocks(int port, int leases) throws IOException {
        socket = new Socket("127.0.0.1", port);
        for (int i = 0; i < leases; i++) {
            String secret = UUID.randomUUID().toString();
            ask(message(secret, TTL_MILLIS));
            renewals.add(message(secret, null));
        }
    }

    private static byte[] message(String secret, Long ttlMillis) {
        return MessageWriter.encode(new FlomMessage.LockRequest(
                null,
                "are-you-there",
                0,
                false,
                1,
                false,
                0,
                false,
                null,
                null,
                LeaseRequestAttributes.ofLease(secret, ttlMillis),
                null,
                null));
    }

    private void ask(byte[] message) throws IOException {
        socket.getOutputStream().write(message);
        InputStream in = socket.getInputStream();
        int matched = 0;
        while (matched < END.length) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the server has closed");
            }
            matched = next == END[matched] ? matched + 1 : next == END[0] ? 1 : 0;
        }
    }

    /** Renews every lease three times per TTL, and spreads the renewals evenly over time. */
    @Override
    public void run() {
        try {
            long begun = System.nanoTime();
            long intervalNanos = TTL_MILLIS * 1_000_000 / RENEWALS_IN_TTL / renewals.size();
            for (long i = 0; !isOver; i++) {
                while (System.nanoTime() - begun < i * intervalNanos) {
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
                if (renews) {
                    ask(renewals.get((int) (i % renewals.size())));
                }
            }
        } catch (IOException e) {
            e.printStackTrace();
        }
    }

    public static void main(String[] arguments) throws Exception {
        int leases = Integer.parseInt(arguments[1]);
        int rounds = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 5;
        LoadPrograms programs = new LoadPrograms();
        Path folder = Files.createTempDirectory("flomd-cluster");
        try (NodeProcesses nodes = new NodeProcesses(arguments[0], ServerProcess.HEAP_MEGABYTES, folder)) {
            nodes.awaitReady();
            ServerProcess leader = nodes.leader();
            LoadTarget target = new LoadTarget("leader", "flom", leader.pid(), leader.lockPort(), true, () -> {});
            for (int i = 0; i < WARM_UP_ROUNDS; i++) {
                programs.measure(target, LOAD, 1);
            }
            try (LeasesBesideClusterLocks client = new LeasesBesideClusterLocks(leader.lockPort(), leases)) {
                new Thread(client, "renewals").start();
                List<Figures> with = new ArrayList<>();
                List<Figures> without = new ArrayList<>();
                for (int i = 0; i < rounds; i++) {
                    client.renews = true;
                    with.add(programs.measure(target, LOAD, 2));
                    client.renews = false;
                    without.add(programs.measure(target, LOAD, 2));
                }
                double beside = SideBySide.median(with, Figures::perSecond);
                double alone = SideBySide.median(without, Figures::perSecond);
                System.out.printf(
                        "%,.0f locks/s beside the renewals of %,d leases, %,.0f without: %.2f of them%n",
                        beside, leases, alone, beside / alone);
            }
        } finally {
            FileSystemUtils.deleteRecursively(folder);
        }
    }

    @Override
    public void close() throws IOException {
        isOver = true;
        socket.close();
    }
}
