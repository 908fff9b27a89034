package io.flomd.benchmark;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.testing.FreePorts;
import io.flomd.testing.InMemory;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Repeatedly kills a server with SIGKILL under load and restarts it, each time after at least LOCKS grants. Every lock
 * request must be granted or fail within five seconds, and fencing tokens must increase across restarts. If the
 * settings configure a single-node cluster, the run also tests the Raft log on disk.
 *
 * <p>Usage: {@code KilledServer flomd.jar KILLS LOCKS [SETTING…]}
 */
public final class KilledServer {
    private static final int CLIENTS = 16;
    private static final int NAMES = 4;
    private static final long MAX_RESPONSE_MILLIS = 5000;
    /** With the default timeout, a waiter would wait through several restarts, which this run would count as a hang. */
    private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(1);

    private final String jar;
    private final List<String> settings;
    private final int port;
    private final Random random = new Random(4711);
    private final CountDownLatch finished = new CountDownLatch(1);
    private final AtomicLong locks = new AtomicLong();
    private final AtomicLong errors = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();
    private final AtomicLong lastToken = new AtomicLong();
    private final AtomicLong tokenRegressions = new AtomicLong();

    private KilledServer(String jar, List<String> settings, int port) {
        this.jar = jar;
        this.settings = settings;
        this.port = port;
    }

    public static void main(String[] arguments) throws Exception {
        int port = FreePorts.one();
        KilledServer run = new KilledServer(arguments[0], List.of(arguments).subList(3, arguments.length), port);
        run.kill(Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]));
        System.exit(run.longestMillis() <= MAX_RESPONSE_MILLIS && run.tokenRegressions.get() == 0 ? 0 : 1);
    }

    private void report(int kills) {
        System.out.printf(
                "%d kills; %,d locks and %,d errors, the longest wait for either %.0f ms; %d tokens that did not grow%n",
                kills, locks.get(), errors.get(), longestMillis(), tokenRegressions.get());
    }

    private double longestMillis() {
        return longestNanos.get() / 1e6;
    }

    private void kill(int kills, int minLocks) throws Exception {
        List<Thread> threads = new ArrayList<>();
        Process server = start();
        for (int i = 0; i < CLIENTS; i++) {
            LockRequest request = LockRequest.of("name" + i % NAMES);
            Thread thread = new Thread(() -> lock(request), "client");
            thread.start();
            threads.add(thread);
        }
        for (int i = 0; i < kills; i++) {
            long before = locks.get();
            while (locks.get() < before + minLocks) {
                pause(1 + random.nextInt(300));
            }
            long highest = lastToken.get();
            server.destroyForcibly().waitFor();
            // Wait for grants that were in flight when the server died, so that they are attributed to the old server.
            pause(100);
            highest = Math.max(highest, lastToken.get());
            server = start();
            long first = firstToken();
            tokenRegressions.addAndGet(first > highest ? 0 : 1);
            report(i + 1);
        }
        finished.countDown();
        for (Thread thread : threads) {
            thread.join();
        }
        server.destroyForcibly();
    }

    private long firstToken() throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            try (FlomClient client = client();
                    HeldLock lock = client.acquire(LockRequest.of("own"))) {
                return lock.token().orElseThrow();
            } catch (FlomException e) {
                // Retry for a while, because a cluster node rejects clients until it has become the leader.
                if (System.nanoTime() - startNanos > TimeUnit.MILLISECONDS.toNanos(MAX_RESPONSE_MILLIS)) {
                    throw e;
                }
                pause(10);
            }
        }
    }

    private FlomClient client() {
        return new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", port))
                .reconnectTimeout(RECONNECT_TIMEOUT)
                .build());
    }

    private void lock(LockRequest request) {
        try (FlomClient client = client()) {
            while (finished.getCount() > 0) {
                long startNanos = System.nanoTime();
                try (HeldLock lock = client.acquire(request)) {
                    recordLatency(startNanos);
                    locks.incrementAndGet();
                    lastToken.accumulateAndGet(lock.token().orElseThrow(), Math::max);
                    pause(2);
                } catch (FlomException e) {
                    recordLatency(startNanos);
                    errors.incrementAndGet();
                    pause(50);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for the given time, or until the run is over. */
    private void pause(int millis) throws InterruptedException {
        finished.await(millis, TimeUnit.MILLISECONDS);
    }

    private void recordLatency(long startNanos) {
        longestNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
    }

    /** Starts the server and waits until it accepts connections. */
    private Process start() throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                jar,
                "--spring.main.web-application-type=none",
                "--flom.discovery.enabled=false",
                "--flom.daemon.unicast-port=" + port));
        command.addAll(settings);
        Process process = new ProcessBuilder(InMemory.unlessStored(command))
                .redirectErrorStream(true)
                .start();
        BufferedReader log = process.inputReader(StandardCharsets.UTF_8);
        for (String line = log.readLine(); line != null; line = log.readLine()) {
            if (line.contains("listening for locks on tcp")) {
                Thread drain = new Thread(() -> log.lines().forEach(more -> {}), "log");
                drain.setDaemon(true);
                drain.start();
                return process;
            }
        }
        throw new IOException(jar + " does not start");
    }
}
