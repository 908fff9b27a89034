package io.flomd.benchmark;

import io.flomd.client.ClientSettings;
import io.flomd.client.ClientTls;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.resource.LockMode;
import io.flomd.tls.TestAuthority;
import io.flomd.tls.TlsFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Checks a server for resource leaks. It runs a mixed load, and compares the heap, threads and file descriptors of the
 * idle server before and after it.
 *
 * <p>Clients lock resources of all six types, with and without TLS, over both reused and new connections. Some clients
 * time out, and some are processes that are killed while they hold or wait for a lock.
 *
 * <p>Usage: {@code MixedLoad flomd.jar MINUTES}
 */
public final class MixedLoad {
    private static final int THREADS = 16;
    /** There are only two names of each type, so that the locks are always contended. */
    private static final List<String> NAMES = List.of(
            "simple",
            "job",
            "units[5]",
            "seats[9]",
            "red.green.blue",
            "a.b",
            "/data/customers/7",
            "/data/customers",
            "_s_number[3]",
            "_S_invoice[2]",
            "_t_%Y%m%d%H%M%S[50]",
            "_t_%s[50]");

    private static final LockMode[] MODES = LockMode.values();
    /** The time allowed for idle threads to exit and for closing connections to disappear before a measurement. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(45);

    private static final Duration KILL_EVERY = Duration.ofSeconds(2);

    private volatile CountDownLatch finished = new CountDownLatch(1);
    private final AtomicLong granted = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong killed = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final TlsFiles files;
    private final ClientTls tls;
    private final ServerProcess server;
    private final Path socket;

    private MixedLoad(TlsFiles files, ServerProcess server, Path socket) throws Exception {
        this.files = files;
        this.tls = ClientTls.of(files);
        this.server = server;
        this.socket = socket;
    }

    public static void main(String[] arguments) throws Exception {
        Path folder = Files.createTempDirectory("flomd-load");
        TestAuthority authority = new TestAuthority(folder);
        TlsFiles own = authority.files("server");
        Path socket = folder.resolve("locks");
        try (ServerProcess server = new ServerProcess(
                arguments[0],
                "--flom.tls.certificate=" + own.certificate(),
                "--flom.tls.private-key=" + own.privateKey(),
                "--flom.tls.ca-certificate=" + own.caCertificate(),
                // The warm-up must fill the journal, whose growth would otherwise look like a leak.
                "--flom.admin.max-kept-events=1000",
                "--flom.daemon.socket-name=" + socket)) {
            MixedLoad load = new MixedLoad(authority.files("client"), server, socket);
            // Warm up first, so that one-time allocations such as classes and compiled code are not mistaken for leaks.
            load.run(Duration.ofMinutes(2));
            ServerFootprint before = load.footprint("before");
            load.failed.set(0);
            load.run(Duration.ofMinutes(Integer.parseInt(arguments[1])));
            ServerFootprint after = load.footprint("after");
            boolean same = after.hasNotGrownSince(before) && load.failed.get() == 0;
            System.out.println(
                    same ? "nothing stays behind" : "SOMETHING STAYS BEHIND, OR FAILED: " + after.addedSince(before));
            if (!(same)) {
                throw new IllegalStateException("that is more than allowed");
            }
        }
    }

    private ServerFootprint footprint(String when) throws Exception {
        pause(SETTLE_TIME);
        ServerFootprint now = ServerFootprint.of(server.pid());
        System.out.printf(
                "%s: %s; %,d locks, %,d refused or given up, %,d processes killed, %,d failures%n",
                when, now, granted.get(), refused.get(), killed.get(), failed.get());
        return now;
    }

    private void run(Duration time) throws Exception {
        try (FlomClient secure = client(new ServerAddress.Tcp("127.0.0.1", server.lockPort()), tls, THREADS);
                FlomClient secureOnce = client(new ServerAddress.Tcp("127.0.0.1", server.lockPort()), tls, 0);
                FlomClient plain = client(new ServerAddress.Unix(socket), null, THREADS);
                FlomClient plainOnce = client(new ServerAddress.Unix(socket), null, 0)) {
            List<FlomClient> clients = List.of(secure, secure, secure, secureOnce, plain, plain, plain, plainOnce);
            List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                threads.add(start(() -> lockAndRelease(clients)));
            }
            threads.add(start(this::killProcesses));
            pause(time);
            finished.countDown();
            for (Thread thread : threads) {
                thread.join();
            }
        }
        finished = new CountDownLatch(1);
    }

    private static Thread start(Runnable work) {
        Thread thread = new Thread(work, "load");
        thread.start();
        return thread;
    }

    private static FlomClient client(ServerAddress address, ClientTls tls, int idleConnections) {
        return new FlomClient(ClientSettings.builder(address)
                .tls(tls)
                .maxIdleConnections(idleConnections)
                .build());
    }

    private void lockAndRelease(List<FlomClient> clients) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        while (finished.getCount() > 0) {
            try (HeldLock lock = clients.get(random.nextInt(clients.size())).acquire(request(random))) {
                granted.incrementAndGet();
                pause(Duration.ofMillis(random.nextInt(20)));
            } catch (LockNotAcquiredException busyOrLate) {
                refused.incrementAndGet();
            } catch (Exception e) {
                failed.incrementAndGet();
                System.out.println("failed: " + e);
            }
            pause(Duration.ofMillis(random.nextInt(40)));
        }
    }

    private static LockRequest request(ThreadLocalRandom random) {
        LockRequest request = LockRequest.of(NAMES.get(random.nextInt(NAMES.size())))
                .withMode(MODES[random.nextInt(MODES.length)])
                .withQuantity(1 + random.nextInt(3));
        return switch (random.nextInt(4)) {
            case 0 -> request.notWaiting();
            case 1 -> request.waitingAtMost(Duration.ofMillis(1 + random.nextInt(10)));
            default -> request.waitingAtMost(Duration.ofSeconds(5));
        };
    }

    /** Waits for the given time, or until the load has finished. */
    private void pause(Duration time) {
        try {
            finished.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Starts client processes and kills them while they hold or wait for a lock. Every fifth one is killed during its
     * TLS handshake.
     */
    private void killProcesses() {
        for (int i = 0; finished.getCount() > 0; i++) {
            try {
                Process client = new ProcessBuilder(
                                "openssl",
                                "s_client",
                                "-quiet",
                                "-connect",
                                "127.0.0.1:" + server.lockPort(),
                                "-cert",
                                files.certificate().toString(),
                                "-key",
                                files.privateKey().toString(),
                                "-CAfile",
                                files.caCertificate().toString())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
                OutputStream out = client.getOutputStream();
                out.write(LoadClient.lockMessage(NAMES.get(i % 2)));
                out.flush();
                if (i % 5 != 0 && client.getInputStream().read() < 0) {
                    throw new IOException("openssl was not served");
                }
                client.destroyForcibly().waitFor(1, TimeUnit.MINUTES);
                killed.incrementAndGet();
                pause(KILL_EVERY);
            } catch (IOException | InterruptedException e) {
                failed.incrementAndGet();
                System.out.println("failed: " + e);
            }
        }
    }
}
