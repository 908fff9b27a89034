package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.Host;
import io.flomd.network.Jvm;
import io.flomd.network.NetworkNamespaces;
import io.flomd.network.RunningProcess;
import io.flomd.network.Switch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionFactory;

/** A persistent server and three hosts with {@code flom}, whose time of day the test sets. */
final class JobSite implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(5);
    static final String SERVER = "10.77.0.1";
    static final String READER_TOKEN = "reader-token-of-this-test-0123456789";

    final List<Host> hosts = new ArrayList<>();
    final Host server;
    private final NetworkNamespaces networks = new NetworkNamespaces();
    private final Path folder;
    private RunningProcess flomd;

    JobSite(Path folder) throws IOException {
        this.folder = folder;
        Switch lan = networks.network("lan");
        server = networks.host("server");
        server.plug(lan, "eth0", SERVER + "/24");
        for (int i = 2; i <= 4; i++) {
            Host host = networks.host("web" + i);
            host.plug(lan, "eth0", "10.77.0." + i + "/24");
            hosts.add(host);
        }
        server.run("gcc", "-shared", "-fPIC", "-o", folder + "/clock.so", "src/test/c/shifted-clock.c");
        server.run(
                "install",
                "-Dt",
                folder + "/lib",
                "src/main/scripts/flom",
                "src/main/scripts/flom-archive",
                "target/flom.jar");
        run("lib/flom-archive");
        program("flom", "exec env " + String.join(" ", clock("hosts")) + " " + folder + "/lib/flom \"$@\"");
        Files.writeString(
                folder.resolve(".flom"), "[Daemon]\nUnicastAddress=" + SERVER + "\nUnicastPort=28015\nLifespan=0\n");
    }

    void program(String name, String script) throws IOException {
        assertThat(Files.writeString(folder.resolve(name), "#!/bin/sh\n" + script)
                        .toFile()
                        .setExecutable(true))
                .isTrue();
    }

    private List<String> clock(String name) {
        return List.of("TZ=UTC", "LD_PRELOAD=" + folder + "/clock.so", "CLOCK_SHIFT_FILE=" + folder + "/" + name);
    }

    /** Sets the clock named {@code server} or {@code hosts}. */
    void setClock(String name, Instant time) throws IOException {
        long shift = Duration.between(Instant.now(), time).toSeconds();
        byte[] bytes = ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.nativeOrder())
                .putLong(shift)
                .array();
        Files.write(folder.resolve(name), bytes, StandardOpenOption.CREATE);
    }

    void startServer(Path jar, String... settings) {
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(clock("server"));
        command.addAll(List.of(Jvm.program(), "-Xmx256m"));
        command.addAll(Jvm.SHORT_LIVED);
        command.addAll(List.of(
                "-jar",
                jar.toAbsolutePath().toString(),
                "--flom.daemon.unicast-address=0.0.0.0",
                "--server.address=0.0.0.0",
                "--flom.admin.reader-token=" + READER_TOKEN,
                "--flom.admin.token-directory=",
                "--flom.cluster.data-directory=locks"));
        command.addAll(List.of(settings));
        flomd = start(server, "exec " + String.join(" ", command));
        flomd.await("that it is up", LIMIT, line -> line.contains("is up after"));
        await().atMost(LIMIT).until(() -> get("/api/v1/info").contains("\"ready\":true"));
    }

    void stopServer() {
        flomd.process().toHandle().destroy();
        assertThat(flomd.awaitEnd(LIMIT)).as(flomd::text).isZero();
    }

    String log() {
        return flomd.text();
    }

    String get(String path) {
        return server.run("curl", "-sf", "127.0.0.1:8080" + path);
    }

    /** Scrapes twice, because some gauges show the scan that an earlier scrape has started. */
    String scrape() {
        Callable<String> scrape = () -> get("/actuator/prometheus");
        ConditionFactory later = await().pollDelay(Duration.ofSeconds(1)).atMost(LIMIT);
        later.until(scrape, text -> text.contains("flom_jobs"));
        return later.until(scrape, text -> text.contains("flom_jobs"));
    }

    /** Starts a command line from the manual. */
    RunningProcess start(Host host, String line) {
        return host.start(
                "env",
                "-i",
                "-C",
                folder.toString(),
                "HOME=" + folder,
                "JAVA_HOME=" + System.getProperty("java.home"),
                "PATH=" + folder + ":" + System.getenv("PATH"),
                "sh",
                "-c",
                line.replace("/usr/local/bin", folder.toString()).replaceAll("flomd[.](example[.]com|locks)", SERVER));
    }

    /** Runs a command line that must succeed, and returns its output. */
    String run(String line) {
        RunningProcess process = start(hosts.get(0), line);
        assertThat(process.awaitEnd(LIMIT)).as(process::text).isZero();
        return process.text();
    }

    @Override
    public void close() {
        networks.close();
    }
}
