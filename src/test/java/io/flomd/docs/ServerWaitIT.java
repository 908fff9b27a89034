package io.flomd.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.FlomApplication;
import io.flomd.cli.CommandRun;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.ServerAddress;
import io.flomd.client.ServerUnavailableException;
import io.flomd.spring.FlomLockRegistry;
import io.flomd.testing.FreePorts;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Checks the table "Waiting for a server" of guarantees.md for every client. All calls begin while no server runs. The
 * server starts only when those with a short limit have failed, and all others must then get their locks.
 */
@Tag("slow")
class ServerWaitIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int SHORT = 2;
    private static final int LONG = 3_600;
    /** Longer than the 10 seconds for which Python and Node always try. */
    private static final int MEDIUM = 12;

    private final int port = FreePorts.one();
    private final int httpPort = FreePorts.one();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> failing = new ArrayList<>();
    private final List<Future<?>> succeeding = new ArrayList<>();

    @TempDir
    Path dir;

    private interface Caller {
        /**
         * Returns whether the call got its lock, and false if it reported an outage. Any other result fails the test.
         *
         * @param own the call's own time, in seconds
         * @param reconnect the reconnect timeout, in seconds; {@link #LONG} stands for the default
         */
        boolean call(int own, int reconnect) throws Exception;
    }

    private interface JavaCall {
        boolean call(FlomClient client, int own) throws InterruptedException;
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    void everyClientWaitsAsLongAsTheManualSays() throws Exception {
        SystemRequirements.requirePrograms("python3", "node");
        String page = Files.readString(Path.of("src/docs/guarantees.md"));
        List<String> rows = page.substring(page.indexOf("| Call | Waits for a server |"))
                .lines()
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .toList();
        assertThat(rows).hasSize(5);
        for (String row : rows) {
            String[] cells = row.replace("`", "").split(" *\\| *", -1);
            callers(cells[1]).forEach(caller -> expect(row, cells[2], caller));
        }
        for (Future<?> call : failing) {
            call.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        try (ConfigurableApplicationContext server = SpringApplication.run(
                FlomApplication.class,
                "--flom.daemon.unicast-port=" + port,
                "--server.port=" + httpPort,
                "--flom.cluster.storage=memory",
                "--flom.discovery.enabled=false")) {
            for (Future<?> call : succeeding) {
                call.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            }
            assertThat(server.isActive()).isTrue();
        }
    }

    private void expect(String row, String wait, Caller caller) {
        switch (wait) {
            case "no" -> fails(row, caller, LONG, LONG, 0);
            case "the reconnect timeout" -> fails(row, caller, LONG, SHORT, SHORT);
            case "its own timeout" -> {
                fails(row, caller, SHORT, LONG, SHORT);
                fails(row, caller, MEDIUM, LONG, MEDIUM);
            }
            case "half the keep time" -> fails(row, caller, 2 * SHORT, LONG, SHORT);
            default -> assertThat(wait).isEqualTo("without limit");
        }
        if (!wait.equals("no")) {
            int reconnect = wait.equals("without limit") ? SHORT : LONG;
            succeeding.add(threads.submit(
                    () -> assertThat(caller.call(LONG, reconnect)).as(row).isTrue()));
        }
    }

    private void fails(String row, Caller caller, int own, int reconnect, int afterSeconds) {
        failing.add(threads.submit(() -> {
            long start = System.nanoTime();
            assertThat(caller.call(own, reconnect)).as(row).isFalse();
            return assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .as(row)
                    .isGreaterThanOrEqualTo(Duration.ofSeconds(afterSeconds));
        }));
    }

    private List<Caller> callers(String call) {
        List<List<Caller>> callers = switch (call) {
            case "Without a time limit, or flom -o 0 --reconnect-timeout=TIME" ->
                List.of(
                        flom(""),
                        flom("-o 0 --reconnect-timeout=1h"),
                        java((flom, own) -> lock(flom.lock(name()))),
                        List.of(python(false), node(false)));
            case "With a time limit" ->
                List.of(
                        flom("-o TIME"),
                        java((flom, own) -> flom.lock(name()).tryLock(own, TimeUnit.SECONDS)),
                        java((flom, own) -> registryLock(flom).tryLock(own, TimeUnit.SECONDS)),
                        List.of(python(true), node(true)));
            case "Without waiting, or flom -d 0 without --reconnect-timeout" ->
                List.of(
                        flom("-o 0"),
                        flom("-d 0"),
                        flom("-o 0 --keep=TIME --without-server=run"),
                        java((flom, own) -> flom.lock(name()).tryLock()),
                        java((flom, own) -> {
                            assertThatThrownBy(flom::connect).isInstanceOf(ServerUnavailableException.class);
                            return registryLock(flom).tryLock();
                        }));
            case "flom -o 0 --keep=TIME, except with --without-server=run" -> List.of(flom("-o 0 --keep=TIME"));
            case "lock() of Spring's LockRegistry" -> List.of(java((flom, own) -> lock(registryLock(flom))));
            default -> throw new AssertionError("no test for the call " + call);
        };
        return callers.stream().flatMap(List::stream).toList();
    }

    private List<Caller> flom(String options) {
        return List.of(command(options), command(options + " --lease"));
    }

    private Caller command(String options) {
        return (own, reconnect) -> {
            String line = "-a 127.0.0.1 -p " + port + " -r " + name() + " " + options.replace("TIME", own + "s")
                    + (reconnect == LONG ? "" : " --reconnect-timeout=" + reconnect + "s") + " -- true";
            CommandRun run = CommandRun.in(dir, Map.of(), line.split(" +"));
            assertThat(run.exitStatus()).as(run.err()).isIn(0, 99);
            return run.exitStatus() == 0 && !run.err().contains("without a lock");
        };
    }

    private List<Caller> java(JavaCall call) {
        return List.of(java(call, null), java(call, Duration.ofSeconds(30)));
    }

    private Caller java(JavaCall call, @Nullable Duration lease) {
        return (own, reconnect) -> {
            ClientSettings.Builder settings = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", port))
                    .lease(lease);
            if (reconnect != LONG) {
                settings.reconnectTimeout(Duration.ofSeconds(reconnect));
            }
            try (FlomClient client = new FlomClient(settings.build())) {
                assertThat(call.call(client, own))
                        .as("a free lock is never busy")
                        .isTrue();
                return true;
            } catch (ServerUnavailableException outage) {
                return false;
            }
        };
    }

    private static boolean lock(Lock lock) {
        lock.lock();
        try {
            return true;
        } finally {
            lock.unlock();
        }
    }

    private static Lock registryLock(FlomClient client) {
        return new FlomLockRegistry(client, "waits").obtain(name());
    }

    private Caller python(boolean hasWait) {
        return (own, reconnect) -> run(
                "python3",
                "-Bc",
                "import flomd\nwith flomd.Client(%s).lock('%s'%s): pass"
                        .formatted(
                                reconnect == LONG ? "" : "timeout=" + reconnect,
                                name(),
                                hasWait ? ", wait=" + own : ""));
    }

    private Caller node(boolean hasWait) {
        return (own, reconnect) -> run(
                "node",
                "-e",
                "new (require('./src/clients/node/src').Client)(undefined, {%s}).withLock('%s', {%s}, () => {})"
                        .formatted(
                                reconnect == LONG ? "" : "timeoutMs: " + reconnect * 1_000,
                                name(),
                                hasWait ? "waitMs: " + own * 1_000 : ""));
    }

    private boolean run(String... command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(dir, "", "");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("FLOM_URL", "http://127.0.0.1:" + httpPort);
        builder.environment().put("PYTHONPATH", "src/clients/python/src");
        Process process = builder.start();
        try {
            if (process.waitFor() != 0) {
                assertThat(output).content().contains("UnavailableError");
            }
            return process.exitValue() == 0;
        } finally {
            process.destroyForcibly();
        }
    }

    private static String name() {
        return "/" + UUID.randomUUID();
    }
}
