package io.flomd.release;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.Jvm;
import io.flomd.network.PackagedService;
import io.flomd.network.RunningProcess;
import io.flomd.testing.FreePorts;
import io.flomd.testing.ProcessTrees;
import io.flomd.testing.SystemRequirements;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Keeps a Spring, a gunicorn and a Node application under traffic while their lock server restarts, crashes and stays
 * down. To test the libraries of another release, set {@code -Dshop.jars} to the folder with its jars, and
 * {@code -Dclients} to its {@code src/clients}.
 */
@Tag("system")
@Tag("release")
class ApplicationOutageIT {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration SETTLED = Duration.ofSeconds(15);
    private static final Duration RECOVERED = Duration.ofSeconds(5);
    /** A page that queues behind the locked ones takes at least their wait of 10 s. */
    private static final Duration PAGE_LIMIT = Duration.ofSeconds(3);

    private static final int WORKERS = 20;

    /** The queue consumers of each application, which have default settings and take one message after another. */
    private static final int CONSUMERS = 8;

    private static final Duration CONSUMER_WAIT = Duration.ofSeconds(10);
    private static final Path PROGRAMS = Path.of("src/clients/tests/programs").toAbsolutePath();
    private static final Path CLIENTS =
            Path.of(System.getProperty("clients", "src/clients")).toAbsolutePath();

    private record Response(String text, Duration time) {}

    private record Visit(String application, String page, Instant start, CompletableFuture<Response> response) {}

    private final int lockPort = FreePorts.one();
    private final int httpPort = FreePorts.one();
    private final Map<String, Integer> ports =
            Map.of("Spring", FreePorts.one(), "gunicorn", FreePorts.one(), "Node", FreePorts.one());
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ScheduledExecutorService traffic = Executors.newSingleThreadScheduledExecutor();
    private final Queue<Visit> visits = new ConcurrentLinkedQueue<>();
    private final AtomicLong ids = new AtomicLong();
    private final List<RunningProcess> processes = new ArrayList<>();
    private final SoftAssertions softly = new SoftAssertions();

    @TempDir
    private Path work;

    private RunningProcess server;

    @AfterEach
    void stop() {
        traffic.shutdownNow();
        processes.forEach(process -> ProcessTrees.kill(process.process()));
    }

    @Test
    void pagesWithoutALockStayUpAndWorkersLoseNoCall() throws Exception {
        SystemRequirements.requireNamespaces("psql", "setpriv", "gunicorn", "node");
        try (Postgres database = new Postgres(FreePorts.one())) {
            startServer();
            startApplications(database);
            IntStream.range(0, CONSUMERS).forEach(consumer -> visitAll("subscribe"));
            Future<?> visiting = traffic.scheduleAtFixedRate(
                    () -> List.of("order", "catalog").forEach(this::visitAll), 0, 250, TimeUnit.MILLISECONDS);
            endure("restart", ProcessHandle::destroy, Duration.ZERO);
            endure("crash", ProcessHandle::destroyForcibly, Duration.ZERO);
            endure("outage", ProcessHandle::destroyForcibly, Duration.ofMinutes(3));
            assertThat(visiting).isNotDone();
            softly.assertAll();
            ports.keySet().forEach(application -> awaitPage(application, "consumed", Integer.toString(3 * WORKERS)));
        }
    }

    private void endure(String fault, Consumer<ProcessHandle> strike, Duration downtime) {
        Map<String, Long> failedBefore = ports.keySet().stream().collect(toMap(name -> name, this::failedMessages));
        Instant struck = Instant.now();
        strike.accept(server.process().toHandle());
        server.awaitEnd(LIMIT);
        pauseUntil(struck.plus(downtime.dividedBy(6)));
        IntStream.range(0, WORKERS).forEach(worker -> visitAll("consume"));
        pauseUntil(struck.plus(downtime));
        startServer();
        Instant back = Instant.now();
        Instant end = back.plus(SETTLED).plus(RECOVERED);
        pauseUntil(end);
        for (String application : ports.keySet()) {
            judge(fault, application, "catalog", struck.plus(SETTLED), end);
            judge(fault, application, "order", back.plus(RECOVERED), end);
            long failed = failedMessages(application) - failedBefore.get(application);
            judgeConsumers(fault, application, failed, Duration.between(struck, back));
        }
    }

    /** Each consumer may fail the message that it was handling, and one more for each whole wait in the outage. */
    private void judgeConsumers(String fault, String application, long failed, Duration outage) {
        String what = "%s, %s consumers".formatted(fault, application);
        System.out.printf("%s: %d messages failed in %d s%n", what, failed, outage.toSeconds());
        softly.assertThat(failed).as(what).isLessThanOrEqualTo(CONSUMERS * (1 + outage.dividedBy(CONSUMER_WAIT)));
    }

    private long failedMessages(String application) {
        return Long.parseLong(get(ports.get(application), "/failed/0").join().text);
    }

    private void judge(String fault, String application, String page, Instant from, Instant to) {
        List<Response> responses = visits.stream()
                .filter(visit -> visit.application.equals(application) && visit.page.equals(page))
                .filter(visit -> visit.start.isAfter(from) && visit.start.isBefore(to))
                .map(visit -> visit.response.join())
                .toList();
        Duration slowest = responses.stream()
                .map(Response::time)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        String what = "%s, %s /%s".formatted(fault, application, page);
        System.out.printf("%s: %d requests, the slowest in %d ms%n", what, responses.size(), slowest.toMillis());
        softly.assertThat(responses.stream().map(Response::text).distinct().limit(3))
                .as(what)
                .containsExactly("ok");
        softly.assertThat(slowest).as(what).isLessThan(PAGE_LIMIT);
    }

    private void startServer() {
        server = start(
                Jvm.program(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                PackagedService.jar().toAbsolutePath().toString(),
                "--flom.daemon.unicast-port=" + lockPort,
                "--server.port=" + httpPort,
                "--flom.discovery.enabled=false",
                "--flom.admin.token-directory=",
                "--flom.cluster.data-directory=locks");
        await().atMost(LIMIT)
                .until(() -> get(httpPort, "/api/v1/info").join().text.contains("\"ready\":true"));
    }

    private void startApplications(Postgres database) throws Exception {
        start(
                Jvm.program(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                new ShopBuild(work).build("4.2.1"),
                "example.Shop",
                "--server.address=127.0.0.1",
                "--server.port=" + ports.get("Spring"),
                "--spring.datasource.url=" + database.url(),
                "--spring.jpa.hibernate.ddl-auto=update",
                "--flom.client.server=127.0.0.1:" + lockPort);
        start(
                "gunicorn",
                "--threads=8",
                "--bind=127.0.0.1:" + ports.get("gunicorn"),
                "--pythonpath=" + PROGRAMS + "," + CLIENTS.resolve("python/src"),
                "web_shop");
        start(
                "node",
                PROGRAMS + "/web_shop.mjs",
                CLIENTS + "/node/src",
                ports.get("Node").toString());
        ports.keySet().forEach(application -> awaitPage(application, "order", "ok"));
    }

    private RunningProcess start(String... words) {
        List<String> command = new ArrayList<>(List.of(
                "env", "-C", work.toString(), "PYTHONDONTWRITEBYTECODE=1", "FLOM_URL=http://127.0.0.1:" + httpPort));
        command.addAll(List.of(words));
        RunningProcess process = RunningProcess.start(words[0], command);
        processes.add(process);
        return process;
    }

    private void awaitPage(String application, String page, String text) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(
                                get(ports.get(application), "/" + page + "/0").join().text)
                        .as(application)
                        .isEqualTo(text));
    }

    private void visitAll(String page) {
        ports.forEach((application, port) -> visits.add(
                new Visit(application, page, Instant.now(), get(port, "/" + page + "/" + ids.incrementAndGet()))));
    }

    private CompletableFuture<Response> get(int port, String path) {
        long start = System.nanoTime();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(30))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .handle((response, failure) -> new Response(
                        failure == null ? response.body() : failure.toString(),
                        Duration.ofNanos(System.nanoTime() - start)));
    }

    private static void pauseUntil(Instant time) {
        await().atMost(LIMIT).until(() -> Instant.now().isAfter(time));
    }
}
