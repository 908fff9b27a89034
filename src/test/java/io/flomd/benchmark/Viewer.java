package io.flomd.benchmark;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Continuously requests lock listings from a server over one HTTP connection. It runs as a separate process, so that it
 * does not disturb the JVM of the client being measured.
 */
final class Viewer implements AutoCloseable {
    private final Process process;
    private final PrintWriter commands;
    private final BufferedReader answers;
    private final List<List<Long>> micros = new ArrayList<>();

    /** @param paths the HTTP paths to request, in rotation */
    Viewer(int httpPort, List<String> paths) throws IOException {
        paths.forEach(path -> micros.add(new ArrayList<>()));
        process = new ProcessBuilder(Stream.concat(
                                Stream.of(
                                        Path.of(System.getProperty("java.home"), "bin", "java")
                                                .toString(),
                                        "-cp",
                                        System.getProperty("java.class.path"),
                                        Viewer.class.getName()),
                                paths.stream().map(path -> "http://127.0.0.1:" + httpPort + path))
                        .toList())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        commands = new PrintWriter(process.getOutputStream(), true, StandardCharsets.UTF_8);
        answers = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Starts sending requests, which continue until {@link #stop} is called. */
    void start() {
        commands.println("start");
    }

    void stop() throws IOException {
        commands.println("stop");
        for (List<Long> ofPath : micros) {
            Stream.of(answers.readLine().split(" "))
                    .filter(text -> !text.isEmpty())
                    .map(Long::valueOf)
                    .forEach(ofPath::add);
        }
    }

    /** Discards the measurements taken so far. */
    void discardMeasurements() {
        micros.forEach(List::clear);
    }

    /** Returns the sorted response times for one path, in microseconds. */
    long[] micros(int path) {
        return micros.get(path).stream().mapToLong(Long::longValue).sorted().toArray();
    }

    @Override
    public void close() {
        commands.close();
        process.destroy();
    }

    /**
     * Starts requesting the given URLs when a line arrives on standard input, and stops at the next line. It then
     * prints one line of response times for each URL, and waits to be started again.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        int next = 0;
        while (commands.readLine() != null) {
            List<LongStream.Builder> micros =
                    Stream.of(arguments).map(path -> LongStream.builder()).toList();
            while (!commands.ready()) {
                int path = next++ % arguments.length;
                long begin = System.nanoTime();
                HttpResponse<Void> response = http.send(
                        HttpRequest.newBuilder(URI.create(arguments[path])).build(),
                        HttpResponse.BodyHandlers.discarding());
                micros.get(path).add((System.nanoTime() - begin) / 1000);
                if (response.statusCode() != 200) {
                    throw new IllegalStateException("GET " + arguments[path] + ": status " + response.statusCode());
                }
            }
            commands.readLine();
            micros.forEach(ofPath ->
                    System.out.println(ofPath.build().mapToObj(Long::toString).collect(Collectors.joining(" "))));
        }
    }
}
