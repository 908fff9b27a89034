package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.Jvm;
import io.flomd.server.TestServer;
import io.flomd.spring.jpa.JpaChecks;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockView;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.FreePorts;
import io.flomd.testing.ProcessTrees;
import io.flomd.testing.SystemRequirements;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs two instances of a shop with Spring Data JPA, and checks what PostgreSQL has stored. It also runs
 * {@link JpaChecks} with the libraries of the shop. To test the starter of another build, set {@code -Dshop.jars} to
 * the folder with its jars.
 */
@Tag("system")
@Tag("together")
class ShopIT {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final String CONFLICT = "was changed both by the caller and in the database";
    private static final Pattern TEST_LIBRARIES =
            Pattern.compile("/(test-classes|junit|assertj|opentest4j|awaitility|hamcrest|h2database)\\b");

    /** A case of the sample, with a part of its response, and the stock and the texts that are stored afterwards. */
    private record Case(String name, String response, String stored) {}

    private static final List<Case> CASES = List.of(
            new Case("other-attribute", "sold", "499kept"),
            new Case("associated", "sold", "499kept"),
            new Case("unchanged-row", "sold", "999keptkept"),
            new Case("same-attribute", CONFLICT, "500"),
            new Case("cascaded", "sold", "499kept"),
            new Case("own-collection", "sold", "499kept"),
            new Case("versioned", CONFLICT, "1000"),
            new Case("collection", "0 then 1", "1000new"),
            new Case("embedded", "width=9", "1000"),
            new Case("deleted", "was read by the caller and then deleted", "1000"),
            new Case("large", "sold", "499"),
            new Case("lost-in-flush", "LockLostException", "500"));

    @TempDir
    private Path work;

    private final TestServer server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 100));
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService customers = Executors.newFixedThreadPool(4);
    private final List<Process> shops = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    private final SoftAssertions softly = new SoftAssertions();

    @AfterEach
    void stop() {
        shops.forEach(ProcessTrees::kill);
        customers.shutdownNow();
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.2.1", "3.5.16"})
    void confirmedSalesEqualCommittedOnes(String springBoot) throws Exception {
        SystemRequirements.requireNamespaces("psql", "setpriv");
        String classPath = new ShopBuild(work).build(springBoot);
        try (Postgres database = new Postgres(FreePorts.one())) {
            start(classPath, database);
            start(classPath, database, "--flom.client.jpa-refresh=adopt");
            checkSales(database, "sell", 1, 0);
            checkSales(database, "sell-fenced", 2, 0.2);
            int id = 10;
            for (Case one : CASES) {
                for (boolean inTransaction : List.of(false, true)) {
                    check(database, 0, one, id, inTransaction);
                    id += 2;
                }
            }
            check(database, 1, new Case("deleted", "null", "1000"), 100, false);
            check(database, 1, new Case("deleted", "null", "1000"), 102, true);
            for (String library : List.of("spring-retry", "template", "resilience4j", "resilience4j-caller")) {
                checkPaysOnce(database, library, id++);
            }
            softly.assertThat(post(0, "distinct-tokens"))
                    .as("grants for three attempts")
                    .isEqualTo("3");
            softly.assertThat(
                            Files.readAllLines(log(0)).stream().filter(line -> line.contains("may see stale entities")))
                    .as("warnings about entities that were not compared")
                    .isEmpty();
        }
        softly.assertAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.2.1", "3.5.16"})
    void lockedCallsLeaveJpaProgramsCorrect(String springBoot) throws Exception {
        List<String> classPath = new ArrayList<>(List.of(new ShopBuild(work).libraries(springBoot)));
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(TEST_LIBRARIES.asPredicate())
                .forEach(classPath::add);
        String output = JavaProgram.run(
                Path.of(System.getProperty("java.home")),
                LIMIT.multipliedBy(2),
                "-cp",
                String.join(File.pathSeparator, classPath),
                "-Dflom.client.server=127.0.0.1:" + server.address().getPort(),
                "-Dseed=" + System.getProperty("seed", ""),
                "-Dseeds=" + System.getProperty("seeds", ""),
                JpaChecks.class.getName(),
                "RefreshChecks",
                "CommitChecks",
                "MappingChecks",
                "RandomChecks");
        System.out.print(output);
        assertThat(output).containsPattern("\\b(\\d+) of \\1 checks passed");
    }

    private void checkSales(Postgres database, String route, int id, double chanceOfLoss) throws Exception {
        post(0, "create/" + id);
        List<CompletableFuture<String>> sales = IntStream.range(0, 200)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> post(i % 2, route + "/" + id), customers))
                .toList();
        Random random = new Random(id);
        AtomicInteger losses = new AtomicInteger();
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(15)).until(() -> {
            losses.addAndGet(random.nextDouble() < chanceOfLoss ? revokeAll() : 0);
            return sales.stream().allMatch(CompletableFuture::isDone);
        });
        long confirmed =
                sales.stream().filter(sale -> sale.join().equals("sold")).count();
        long committed = Long.parseLong(database.query("select 1000 - stock from item where id = " + id));
        System.out.printf("%s: %d confirmed, %d committed, %s losses%n", route, confirmed, committed, losses);
        softly.assertThat(committed)
                .as("commits of %s", route)
                .isEqualTo(confirmed)
                .isPositive();
        softly.assertThat(losses.get() > 0).isEqualTo(chanceOfLoss > 0);
    }

    private void check(Postgres database, int shop, Case one, int id, boolean inTransaction) throws Exception {
        post(0, "create/" + id);
        post(0, "create/" + (id + 1));
        String path = "case/" + one.name + "/" + id + "/" + inTransaction;
        CompletableFuture<String> response = CompletableFuture.supplyAsync(() -> post(shop, path), customers);
        if (one.name.equals("lost-in-flush")) {
            revokeWhenAsked(database, id, response);
        }
        softly.assertThat(response.join()).as(path).contains(one.response);
        softly.assertThat(database.query(
                        "select concat(i.stock, i.note, o.note, r.text, t.tags) from item i join item o on o.id = i.id + 1"
                                + " left join review r on r.id = i.id left join item_tags t on t.item_id = i.id where i.id = "
                                + id))
                .as(path)
                .isEqualTo(one.stored);
    }

    private void checkPaysOnce(Postgres database, String library, int id) throws Exception {
        post(0, "create/" + id);
        CompletableFuture<String> response =
                CompletableFuture.supplyAsync(() -> post(0, "pay/" + library + "/" + id), customers);
        revokeWhenAsked(database, id, response);
        softly.assertThat(response.join()).as(library).contains("LockLostAfterCommitException");
        softly.assertThat(database.query("select stock from item where id = " + id))
                .as(library)
                .isEqualTo("999");
    }

    /** Revokes the lock when the request has set the item's token to -1. */
    private void revokeWhenAsked(Postgres database, int id, CompletableFuture<String> response) {
        await().atMost(LIMIT)
                .until(() -> response.isDone()
                        || database.query("select token from item where id = " + id)
                                .equals("-1"));
        revokeAll();
    }

    private int revokeAll() {
        List<LockView.Holder> holders = server.view().resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .toList();
        holders.forEach(
                holder -> server.engine.revoke(holder.session(), holder.name(), holder.request(), "taken by a test"));
        return holders.size();
    }

    private void start(String classPath, Postgres database, String... options) throws IOException {
        int port = FreePorts.one();
        Path log = log(shops.size());
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(Jvm.SHORT_LIVED);
        command.addAll(List.of(
                "-cp",
                classPath,
                "example.Shop",
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--spring.datasource.url=" + database.url(),
                "--spring.jpa.hibernate.ddl-auto=update",
                "--flom.client.server=127.0.0.1:" + server.address().getPort()));
        command.addAll(List.of(options));
        Process shop = new ProcessBuilder(command)
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        shops.add(shop);
        ports.add(port);
        await().atMost(LIMIT)
                .until(() -> !shop.isAlive() || Files.readString(log).contains("Started Shop"));
        assertThat(log).content().contains("Started Shop");
    }

    private Path log(int shop) {
        return work.resolve("shop" + shop + ".log");
    }

    private String post(int shop, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(shop) + "/" + path))
                .timeout(LIMIT)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }
}
