package io.flomd.benchmark;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A packaged server that the benchmark runs as a separate process. */
final class ServerProcess implements AutoCloseable {
    private static final Pattern LOCKS = Pattern.compile("listening for locks on tcp 127\\.0\\.0\\.1:(\\d+)");
    /** Matches the log lines that are passed on to the console, because they explain most failed runs. */
    private static final Pattern WARNING_OR_ERROR = Pattern.compile(" (WARN|ERROR) ");

    private static final Pattern HTTP = Pattern.compile("HTTP on \\S+ port (\\d+)");

    static final int HEAP_MEGABYTES = 512;

    private final Process process;
    private int lockPort;
    private int httpPort;

    /**
     * Starts the server and waits until it is up.
     *
     * @param more further arguments
     */
    ServerProcess(String jar, String... more) throws IOException {
        this(HEAP_MEGABYTES, jar, more);
    }

    /** Starts the server with the given heap size. */
    ServerProcess(int heapMegabytes, String jar, String... more) throws IOException {
        List<String> words = new ArrayList<>(command(heapMegabytes, jar, 0, 0));
        words.addAll(List.of(more));
        process = new ProcessBuilder(words).redirectErrorStream(true).start();
        BufferedReader log =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        for (String line = log.readLine(); line != null; line = log.readLine()) {
            lockPort = Math.max(lockPort, number(LOCKS, line));
            httpPort = Math.max(httpPort, number(HTTP, line));
            if (line.contains(" is up after ")) {
                drain(log);
                return;
            }
        }
        throw new IOException(jar + " does not start");
    }

    /** Represents a server that is already running. */
    ServerProcess(Process process, int lockPort, int httpPort) {
        this.process = process;
        this.lockPort = lockPort;
        this.httpPort = httpPort;
    }

    /** Returns the command line of a server. For a port of 0, the server chooses a free one. */
    static List<String> command(int heapMegabytes, String jar, int lockPort, int httpPort) {
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.add("-Xmx" + heapMegabytes + "m");
        if (!hasCollector(System.getenv("JAVA_TOOL_OPTIONS"))) {
            words.add("-XX:+UseSerialGC");
            // By default, a full collection leaves megabytes of dead objects in place, which count as used heap.
            words.add("-XX:MarkSweepAlwaysCompactCount=1");
        }
        words.addAll(List.of(
                // Ignore the application.yml in the working directory, which may belong to another build.
                "-Dspring.config.location=classpath:/application.yml",
                "-jar",
                Path.of(jar).toAbsolutePath().toString(),
                "--flom.daemon.unicast-port=" + lockPort,
                "--flom.discovery.enabled=false",
                "--server.port=" + httpPort));
        return words;
    }

    /**
     * Returns whether the JVM options select a garbage collector. If they do, that collector replaces the default one,
     * just as it does in the flomd script.
     */
    private static boolean hasCollector(String options) {
        return options != null && options.matches(".*-XX:\\+Use\\w+GC\\b.*");
    }

    private static int number(Pattern pattern, String line) {
        Matcher matcher = pattern.matcher(line);
        return matcher.find() ? Integer.parseInt(matcher.group(1)) : 0;
    }

    private static void drain(BufferedReader log) {
        Thread drain = new Thread(
                () -> log.lines()
                        .filter(WARNING_OR_ERROR.asPredicate())
                        .forEach(line -> System.out.println("server: " + line)),
                "log");
        drain.setDaemon(true);
        drain.start();
    }

    long pid() {
        return process.pid();
    }

    int lockPort() {
        return lockPort;
    }

    int httpPort() {
        return httpPort;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
