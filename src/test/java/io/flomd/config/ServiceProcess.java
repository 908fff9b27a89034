package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.FlomApplication;
import io.flomd.network.PackagedService;
import io.flomd.testing.DefaultSignals;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the server in a separate process on free ports, with stderr merged into stdout. */
final class ServiceProcess {
    private static final Path TEST_CLASSES = Path.of("target", "test-classes");
    private static final Pattern LOCKS = Pattern.compile("listening for locks on tcp 127\\.0\\.0\\.1:(\\d+)");
    private static final Pattern HTTP = Pattern.compile("HTTP on 127\\.0\\.0\\.1 port (\\d+)");

    private ServiceProcess() {}

    /**
     * Prepares to run the packaged jar, with the test classes added to its class path.
     *
     * @param jvm JVM options
     * @param more additional settings
     */
    static ProcessBuilder ofJar(List<String> jvm, String... more) {
        String classPath = PackagedService.jar() + File.pathSeparator + TEST_CLASSES;
        List<String> java = new ArrayList<>(PackagedService.options());
        java.addAll(jvm);
        java.addAll(List.of("-cp", classPath, FlomApplication.class.getName()));
        return of(java, more);
    }

    /**
     * Prepares to run the jar without a class data archive. {@code mvn verify} starts the server only a few times, so
     * creating the archive would take more time than it saves.
     */
    static ProcessBuilder ofPlainJar(List<String> jvm, String... more) {
        List<String> java = new ArrayList<>(jvm);
        java.addAll(List.of(
                "-XX:+UseSerialGC", "-jar", Path.of("target", "flomd.jar").toString()));
        return of(java, more);
    }

    private static ProcessBuilder of(List<String> java, String... more) {
        List<String> words = new ArrayList<>(DefaultSignals.ENV);
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.add("-XX:TieredStopAtLevel=1");
        words.addAll(java);
        words.addAll(List.of("--flom.daemon.unicast-port=0", "--flom.daemon.multicast-port=0", "--server.port=0"));
        words.addAll(List.of(more));
        return new ProcessBuilder(words).redirectErrorStream(true);
    }

    /** Returns the address of the lock port, as reported in the server's log. */
    static InetSocketAddress locks(CharSequence log) {
        return new InetSocketAddress("127.0.0.1", port(LOCKS, log));
    }

    /** Returns the URL of the path, using the HTTP port reported in the server's log. */
    static URI http(CharSequence log, String path) {
        return URI.create("http://127.0.0.1:" + port(HTTP, log) + path);
    }

    /** Sends a GET request for the path and returns the response body. */
    static String get(CharSequence log, String path) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(http(log, path))
                                .timeout(Duration.ofMinutes(1))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static int port(Pattern pattern, CharSequence log) {
        Matcher port = pattern.matcher(log);
        assertThat(port.find()).as("%s in %s", pattern, log).isTrue();
        return Integer.parseInt(port.group(1));
    }
}
