package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.InMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The packaged service, running on a host. */
final class FlomdServer implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(3);

    private static final Pattern HTTP_PORT = Pattern.compile("HTTP on \\S+ port (\\d+)");

    private final Host host;
    private final RunningProcess process;

    private FlomdServer(Host host, RunningProcess process) {
        this.host = host;
        this.process = process;
    }

    /**
     * Starts the service, and waits until it listens for clients and, if enabled, for discovery queries.
     *
     * @param settings properties such as {@code flom.daemon.unicast-address=0.0.0.0}
     */
    static FlomdServer start(Host host, int port, String... settings) {
        RunningProcess process = launch(host, port, settings);
        if (!Arrays.asList(settings).contains("flom.discovery.enabled=false")) {
            process.await(
                    "that it answers discovery",
                    START_LIMIT,
                    line -> line.contains("discovery is listening on UDP port"));
        }
        await("flomd listens on " + port).atMost(START_LIMIT).until(() -> {
            assertThat(process.text()).doesNotContain("APPLICATION FAILED");
            return !host.run("ss", "-Hltn", "sport", "=", ":" + port).isBlank();
        });
        return new FlomdServer(host, process);
    }

    /** Starts the service without waiting for it. */
    static RunningProcess launch(Host host, int port, String... settings) {
        List<String> command = new ArrayList<>(List.of(Jvm.program(), "-Xms96m", "-Xmx96m", "-XX:+AlwaysPreTouch"));
        command.addAll(Jvm.SHORT_LIVED);
        command.addAll(PackagedService.arguments());
        command.add("--server.port=0");
        command.add("--flom.daemon.unicast-port=" + port);
        Arrays.stream(settings).map(setting -> "--" + setting).forEach(command::add);
        return host.start(InMemory.unlessStored(command).toArray(new String[0]));
    }

    /** Returns the resident set size of the process. */
    long residentKilobytes() throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), "status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }

    int httpPort() {
        String started = process.await(
                        "its HTTP port",
                        START_LIMIT,
                        line -> HTTP_PORT.matcher(line).find())
                .text();
        Matcher port = HTTP_PORT.matcher(started);
        assertThat(port.find()).isTrue();
        return Integer.parseInt(port.group(1));
    }

    /** Returns the sum of a counter over all its tags, read from the Prometheus endpoint. */
    long counter(String name) {
        RunningProcess http =
                Jvm.start(host, HttpProbe.class, "http://127.0.0.1:" + httpPort() + "/actuator/prometheus");
        http.await("the end of the meters", START_LIMIT, line -> line.equals("end"));
        List<String> samples = http.text()
                .lines()
                .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
                .toList();
        assertThat(samples).as("samples of " + name).isNotEmpty();
        return samples.stream()
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    String log() {
        return process.text();
    }

    /** Waits until the service logs a line that contains this text. */
    void awaitLog(String part, Duration limit) {
        process.await(part, limit, line -> line.contains(part));
    }

    /**
     * Suspends the process until {@link #resume} is called. Requests that arrive in the meantime are answered
     * afterwards.
     */
    void suspend() {
        host.run("kill", "-STOP", Long.toString(process.pid()));
    }

    void resume() {
        host.run("kill", "-CONT", Long.toString(process.pid()));
    }

    @Override
    public void close() {
        process.close();
    }
}
