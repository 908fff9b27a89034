package io.flomd.benchmark;

import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.testing.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server under test, with its port and its resource usage.
 *
 * @param name the label in the result table
 * @param protocol the protocol that {@code lock-load} uses for this server
 * @param isJava whether the server is a JVM, whose threads report their allocated bytes
 */
record LoadTarget(String name, String protocol, long pid, int port, boolean isJava, AutoCloseable process)
        implements AutoCloseable {
    private static final Pattern ALLOCATED =
            Pattern.compile("\"flom-(?:epoll|io_uring)-\\d+\".* allocated=(\\d+)([BKMG])");
    private static final int START_SECONDS = 20;

    /** Counting needs {@code -Dgarbage=true}, because it starts two JVMs for each measurement. */
    static final boolean COUNTS_GARBAGE = Boolean.getBoolean("garbage");

    /** Starts the baseline server, which only sends a fixed response. */
    static LoadTarget ceiling(LoadPrograms programs) throws IOException {
        Process process = new ProcessBuilder(programs.path("bare-server")).start();
        BufferedReader out =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        int port = Integer.parseInt(out.readLine());
        return new LoadTarget("ceiling", "flom", process.pid(), port, false, process::destroyForcibly);
    }

    /** Starts a packaged flomd server. The protocol is {@code flom} or {@code tokens}. */
    static LoadTarget flomd(String name, String protocol, String jar, String... more) throws IOException {
        ServerProcess server = new ServerProcess(jar, more);
        return new LoadTarget(name, protocol, server.pid(), server.lockPort(), true, server);
    }

    /** Starts an installed server through its script, and waits until it grants locks. */
    static LoadTarget installed(String name, String protocol, InstalledRelease release, String... more)
            throws IOException {
        int port = FreePorts.one();
        Process process = release.startInstalled(port, 0, more);
        awaitListening(port);
        try (FlomClient client = new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", port)))) {
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> client.acquire(LockRequest.of("ready")).close());
        }
        return new LoadTarget(name, protocol, process.pid(), port, true, process::destroyForcibly);
    }

    /** Starts Redis without snapshots. Returns an empty list if Redis is not installed. */
    static List<LoadTarget> redis(String name, String... more) throws IOException {
        if (!Files.isExecutable(Path.of("/usr/bin/redis-server"))) {
            return List.of();
        }
        int port = FreePorts.one();
        List<String> command = new ArrayList<>(
                List.of("redis-server", "--port", String.valueOf(port), "--bind", "127.0.0.1", "--save", ""));
        command.addAll(List.of(more));
        Process process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        awaitListening(port);
        return List.of(new LoadTarget(name, "redis", process.pid(), port, false, process::destroyForcibly));
    }

    private static void awaitListening(int port) throws IOException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
        while (true) {
            try {
                new Socket(InetAddress.getLoopbackAddress(), port).close();
                return;
            } catch (IOException notYet) {
                if (System.nanoTime() > end) {
                    throw notYet;
                }
                Thread.onSpinWait();
            }
        }
    }

    /** Returns the CPU time that the process has used, in microseconds, with a resolution of 10 ms. */
    long cpuMicros() throws IOException {
        String state = Files.readString(Path.of("/proc", String.valueOf(pid), "stat"));
        String[] fields = state.substring(state.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * 10_000;
    }

    /** Returns the resident memory of the process, in bytes. */
    long residentBytes() throws IOException {
        String pages =
                Files.readString(Path.of("/proc", String.valueOf(pid), "statm")).split(" ")[1];
        return Long.parseLong(pages) * 4096;
    }

    /** Returns the bytes that the event loops have allocated on the heap, or 0 if that is unknown. */
    long allocatedBytes() throws IOException {
        if (!isJava || !COUNTS_GARBAGE) {
            return 0;
        }
        Process jcmd = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        String.valueOf(pid),
                        "Thread.print",
                        "-e")
                .start();
        String threads = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        long sum = 0;
        for (Matcher loop = ALLOCATED.matcher(threads); loop.find(); ) {
            sum += Long.parseLong(loop.group(1)) << 10 * "BKMG".indexOf(loop.group(2));
        }
        return sum;
    }

    @Override
    public void close() throws Exception {
        process.close();
    }
}
