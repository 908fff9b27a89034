package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.FlomApplication;
import io.flomd.cli.CommandRun;
import io.flomd.cluster.ReplicatedEngine;
import io.flomd.engine.LeaseHandle;
import io.flomd.engine.LockEngine;
import io.flomd.engine.RenewalRoute;
import io.flomd.network.Jvm;
import io.flomd.network.PackagedService;
import io.flomd.server.Drain;
import io.flomd.table.LockTable;
import io.flomd.table.WholeTable;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionInfo;
import io.flomd.testing.FreePorts;
import io.flomd.testing.ServerPlace;
import io.flomd.testing.TcpRelay;
import io.flomd.tls.TestAuthority;
import io.flomd.tls.TlsFiles;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.PromiseAttributes;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Checks what the Java client and flom do while a persistent server is stopped and started again. */
@Tag("slow")
class OrderlyRestartIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final int port = FreePorts.one();
    private final List<FlomClient> clients = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<String> options = new ArrayList<>();
    private final AtomicLong clockJumpMillis = new AtomicLong();
    private @Nullable ClientTls tls;
    private ConfigurableApplicationContext server;

    @TempDir
    Path dir;

    private List<String> arguments(String data) {
        List<String> all = new ArrayList<>(options);
        all.addAll(List.of(
                "--server.port=0",
                "--flom.discovery.enabled=false",
                "--flom.daemon.unicast-port=" + port,
                "--flom.cluster.data-directory=" + dir.resolve(data)));
        return all;
    }

    private void start(String data) {
        server = SpringApplication.run(FlomApplication.class, arguments(data).toArray(String[]::new));
        // A restarted server reaches the newest table level before it has replayed the rest of its log.
        await().atMost(LIMIT).until(((ReplicatedEngine) engine())::acceptsClients);
        await().atMost(LIMIT).until(() -> engine().query(LockTable::level) == LockTable.NEWEST_LEVEL);
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
        clients.forEach(FlomClient::close);
        if (server != null) {
            server.close();
        }
    }

    private LockEngine engine() {
        return server.getBean(LockEngine.class);
    }

    private List<LockView.Holder> holders() {
        return engine().query(WholeTable::view).resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .toList();
    }

    private FlomClient client(int at, boolean hasLease) {
        FlomClient client = new FlomClient(
                ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", at))
                        .lease(hasLease ? Duration.ofSeconds(30) : null)
                        .tls(tls)
                        .build(),
                ClientObserver.NONE,
                () -> System.currentTimeMillis() + clockJumpMillis.get());
        clients.add(client);
        return client;
    }

    private static <T> T get(Future<T> result) throws Exception {
        return result.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyChangeDuringTheOutageArrivesOverTls(boolean hasLease) throws Exception {
        TestAuthority authority = new TestAuthority(dir);
        TlsFiles own = authority.files("server");
        options.add("--flom.tls.certificate=" + own.certificate());
        options.add("--flom.tls.private-key=" + own.privateKey());
        options.add("--flom.tls.ca-certificate=" + own.caCertificate());
        tls = ClientTls.of(authority.files("client"));
        start("data");
        FlomClient client = client(port, hasLease);
        HeldLock kept = client.acquire(LockRequest.of("/kept"));
        HeldLock released = client.acquire(LockRequest.of("/released"));
        HeldLock number = client.acquire(LockRequest.of("_S_numbers[1]").keepingUnusedFor(Duration.ofHours(1)));
        HeldLock pair = client.acquire(LockRequest.of("/a").and(LockRequest.of("/b")));
        HeldLock only = client(port, hasLease).acquire(LockRequest.of("/only"));
        Future<HeldLock> waiter = client.acquireAsync(LockRequest.of("/only"));

        server.close();
        released.release();
        only.release();
        pair.parts().get(0).release();
        Future<?> commit = threads.submit(number::release);
        assertThat(kept.isHeld()).isTrue();
        assertThatThrownBy(client::connect).isInstanceOf(ServerUnavailableException.class);
        start("data");

        get(commit);
        get(waiter).release();
        FlomClient other = client(port, false);
        other.acquire(LockRequest.of("/released").and(LockRequest.of("/a")).waitingAtMost(LIMIT))
                .release();
        assertThat(other.acquire(LockRequest.of("_S_numbers[1]")).element()).isEqualTo("2");
        assertThat(other.tryAcquire(LockRequest.of("/b").notWaiting())).isEmpty();
        HeldLock later = client.acquire(LockRequest.of("/later"));

        server.close();
        start("data");
        await().atMost(LIMIT)
                .until(() -> holders().stream()
                        .anyMatch(one -> one.token() == later.token().orElseThrow()));
        await().atMost(LIMIT)
                .until(() -> holders().stream()
                        .allMatch(one -> engine().query(table -> table.promiseTo(one.session())) == 0));
        assertThat(holders())
                .extracting(LockView.Holder::token)
                .contains(kept.token().orElseThrow());
        assertThat(List.of(kept, later, pair)).allMatch(HeldLock::isHeld);
        client.close();
        other.acquire(LockRequest.of("/kept").waitingAtMost(LIMIT));
    }

    @Test
    void sleepDuringTheOutageCountsAgainstThePromise() throws Exception {
        start("data");
        List<HeldLock> locks = List.of(
                client(port, false).acquire(LockRequest.of("/plain")),
                client(port, true).acquire(LockRequest.of("/leased")));
        // The server confirms the locks after this jump, so it must not count later.
        clockJumpMillis.addAndGet(Duration.ofHours(1).toMillis());
        assertThat(locks).allMatch(HeldLock::isHeld);
        server.close();

        clockJumpMillis.addAndGet(Duration.ofMinutes(2).toMillis());
        assertThat(locks).allMatch(HeldLock::isHeld);
        List<LockLoss> losses = new CopyOnWriteArrayList<>();
        locks.forEach(lock -> lock.onLost(losses::add));
        clockJumpMillis.addAndGet(Duration.ofMinutes(3).toMillis());

        await().atMost(LIMIT).until(() -> losses.size() == locks.size());
        assertThat(locks)
                .allSatisfy(
                        lock -> assertThat(lock.timeToStop().orElseThrow()).isLessThanOrEqualTo(Duration.ofSeconds(1)));
        start("data");
        for (HeldLock lock : locks) {
            assertThatThrownBy(lock::release).isInstanceOf(LockLostException.class);
        }
        await().atMost(LIMIT).until(() -> holders().isEmpty());
    }

    @Test
    void signalEndsTheWaitForTheReportOfARunButCostsNoLock() throws Exception {
        start("data");
        FlomClient client = client(port, true);
        JobCall call = new JobCall(client, LockRequest.of("/nightly"), OncePer.runId("1"), outage -> {});
        HeldLock lock = call.acquire();
        server.close();

        JobLocks.stayForServer(client);
        JobLocks.stopStaying(client);

        assertThatThrownBy(() -> call.end(1)).hasMessageContaining("was not stored");
        assertThat(lock.isHeld()).isTrue();
        lock.release();
        get(threads.submit(() -> client.close()));
    }

    @Test
    void flomStaysUntilItsReleaseIsStored() throws Exception {
        start("data");
        List<Future<CommandRun>> runs = new ArrayList<>();
        List<String> kinds = List.of("-r /plain", "-r /leased --lease", "-r /kept --keep=1h --keep-if=success");
        for (String kind : kinds) {
            List<String> words = new ArrayList<>(List.of(kind.split(" ", -1)));
            String job = "cd $0; echo >>log; until [ -e go ]; do sleep 0.1; done; echo >>log";
            words.addAll(List.of("--", "sh", "-c", job, dir.toString()));
            runs.add(threads.submit(() -> CommandRun.at(port, words.toArray(String[]::new))));
        }
        await().atMost(LIMIT).until(() -> dir.resolve("log").toFile().length() == kinds.size());
        server.close();
        Files.createFile(dir.resolve("go"));
        await().atMost(LIMIT).until(() -> dir.resolve("log").toFile().length() == 2L * kinds.size());
        // The library alone would give up after its close timeout of one second.
        await().during(Duration.ofSeconds(3))
                .atMost(LIMIT)
                .until(() -> runs.stream().noneMatch(Future::isDone));
        start("data");
        for (Future<CommandRun> run : runs) {
            assertThat(get(run)).isEqualTo(new CommandRun(0, "", ""));
        }
        assertThat(holders()).singleElement().matches(holder -> holder.session().isKept());
    }

    @Test
    void clientsLearnOfRevocationAndOfLostData() throws Exception {
        start("data");
        try (ServerPlace cutOff = new ServerPlace(port)) {
            List<HeldLock> revoked = List.of(
                    client(cutOff.port(), false).acquire(LockRequest.of("/a")),
                    client(cutOff.port(), true).acquire(LockRequest.of("/b")));
            server.close();
            cutOff.end();
            start("data");
            List<HeldLock> forgotten = List.of(
                    client(port, false).acquire(LockRequest.of("/c")),
                    client(port, true).acquire(LockRequest.of("/d")));
            assertThat(server.getBean(MeterRegistry.class)
                            .get("flom.sessions.absent")
                            .gauge()
                            .value())
                    .isEqualTo(2);
            String url =
                    "--show-url=http://127.0.0.1:" + server.getEnvironment().getProperty("local.server.port");
            assertThat(CommandRun.of("--show", url).out().lines().filter(line -> line.contains("not returned")))
                    .hasSize(2);
            assertThat(revoked).allMatch(HeldLock::isHeld);

            holders().stream()
                    .filter(one -> one.name().text().matches("/[ab]"))
                    .forEach(one -> engine().revoke(one.session(), one.name(), one.request(), "test"));
            cutOff.begin(port);
            awaitLoss(revoked);

            server.close();
            start("empty");
            awaitLoss(forgotten);
        }
    }

    private static void awaitLoss(List<HeldLock> locks) {
        await().atMost(LIMIT).until(() -> locks.stream().noneMatch(HeldLock::isHeld));
        assertThat(locks).allMatch(lock -> lock.loss().kind() == LockLoss.Kind.CLOSED_BY_SERVER);
    }

    @Test
    void leaseBehindProxyKeepsItsPromiseThroughTheDrainAndIsStillServed() throws Exception {
        options.add("--flom.server.drain-timeout=2m");
        start("data");
        LockEngine engine = engine();
        HeldLock plain = client(port, false).acquire(LockRequest.of("/plain"));
        Duration ttl = Duration.ofSeconds(6);
        try (ServerPlace proxy = new ServerPlace(port);
                FlomClient client =
                        new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", proxy.port()))
                                .lease(ttl)
                                .build())) {
            HeldLock kept = client.acquire(LockRequest.of("/kept"));
            HeldLock released = client.acquire(LockRequest.of("/released"));
            Future<?> stop = threads.submit(server::close);
            // Each renewal brings a new promise.
            for (int renewals = 0; renewals < 3; renewals++) {
                long before = promises(engine).getOrDefault("/kept", 0L);
                await().atMost(LIMIT).until(() -> promises(engine).getOrDefault("/kept", 0L) > before);
            }
            released.release();
            await().atMost(LIMIT).until(() -> !promises(engine).containsKey("/released"));
            assertThat(promises(engine)).containsEntry("/plain", 0L);

            proxy.end();
            await().during(ttl).atMost(LIMIT).until(kept::isHeld);
            assertThat(stop).isNotDone();
            plain.release();
            get(stop);
            start("data");
            proxy.begin(port);
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(promises(engine())).containsEntry("/kept", 0L));
            assertThat(kept.isHeld()).isTrue();
        }
    }

    @Test
    void directLeaseRenewsThroughTheDrainAndGetsItsPromiseAfterwards() throws Exception {
        Duration ttl = Duration.ofSeconds(6);
        options.add("--flom.server.drain-timeout=" + ttl.multipliedBy(2).toSeconds() + "s");
        start("data");
        LockEngine engine = engine();
        Drain drain = server.getBean(Drain.class);
        try (FlomClient client = new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", port))
                .lease(ttl)
                .build())) {
            HeldLock kept = client.acquire(LockRequest.of("/kept"));
            Future<?> stop = threads.submit(server::close);
            await().atMost(LIMIT).until(drain::isDraining);
            get(engine.flush());
            assertThat(promises(engine)).containsEntry("/kept", 0L);

            get(stop);
            await().during(ttl).atMost(LIMIT).until(kept::isHeld);
            start("data");
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(promises(engine())).containsEntry("/kept", 0L));
            assertThat(kept.isHeld()).isTrue();
        }
    }

    /** Returns the number of each holder's promise, by the name of its lock. */
    private static Map<String, Long> promises(LockEngine engine) {
        return engine.query(table -> WholeTable.view(table).resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .collect(Collectors.toMap(one -> one.name().text(), one -> table.promiseTo(one.session()))));
    }

    /** The event streams of Python and Node are handles that send no command. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void silentHandlesGetPromiseDuringDrainOnlyAfterSignal(boolean isSignalled) throws Exception {
        options.add("--flom.server.drain-timeout=2m");
        start("data");
        LockEngine engine = engine();
        Drain drain = server.getBean(Drain.class);
        HeldLock plain = client(port, false).acquire(LockRequest.of("/plain"));
        LeaseKey key = new LeaseKey(1, 2);
        List<Object> early = new CopyOnWriteArrayList<>();
        List<Object> late = new CopyOnWriteArrayList<>();
        LeaseHandle handle = Objects.requireNonNull(engine.leaseHandle(key, early::add));
        handle.acceptPromises(RenewalRoute.UNKNOWN);
        handle.open(new SessionInfo("", "", null, 0), Duration.ofMinutes(2));

        threads.execute(isSignalled ? server::close : () -> drain.begin("a test"));
        await().atMost(LIMIT).until(drain::isDraining);
        get(engine.flush());
        assertThat(early).filteredOn(LockEffect.Promised.class::isInstance).hasSize(isSignalled ? 1 : 0);
        Objects.requireNonNull(engine.leaseHandle(key, late::add)).acceptPromises(RenewalRoute.UNKNOWN);
        get(engine.flush());
        assertThat(late).filteredOn(LockEffect.Promised.class::isInstance).hasSize(isSignalled ? 1 : 0);

        plain.release();
        await().atMost(LIMIT).until(() -> !server.isActive());
        assertThat(engine.query(table -> table.promiseTo(key.session())) > 0).isEqualTo(isSignalled);
    }

    @Test
    void requestedShutdownPromisesNothing() throws Exception {
        start("data");
        HeldLock lock = client(port, false).acquire(LockRequest.of("/job"));
        server.getBean(Drain.class).shutDownNow();
        await().atMost(LIMIT).until(() -> !lock.isHeld());
    }

    /** Without a grace time, the restart is like a crash: the leases get no promise. */
    @ParameterizedTest
    @ValueSource(strings = {"0s", "5m"})
    void callersThatDiedWithTheServerTurnNoJobAway(String grace) throws Exception {
        options.add("--flom.cluster.restart-grace=" + grace);
        start("data");
        LockRequest job = LockRequest.ofText("/nightly");
        OncePer monday = OncePer.runId("monday").withRetries(1);
        try (TcpRelay relay = new TcpRelay(0, port)) {
            assertThat(new JobCall(client(relay.port(), true), job, monday, outage -> {}).acquire())
                    .isNotNull();
            Future<Boolean> dead = call(client(relay.port(), true), job, monday);
            await().atMost(LIMIT).until(() -> engine().query(table -> table.isAwaited(job.resource())));
            server.close();
            assertThat(dead).isNotDone();
        }
        start("data");
        LockView.Resource before = engine().query(WholeTable::view).resources().get(0);

        Future<Boolean> retry = call(client(port, true), job, monday);
        ZoneOffset atNoon =
                ZoneOffset.ofHours(12 - LocalTime.now(ZoneOffset.UTC).getHour());
        Future<Boolean> next =
                call(client(port, true), job, OncePer.period("day").inZone(atNoon));
        assertThatThrownBy(call(client(port, true), job, OncePer.runId("tuesday"))::get)
                .hasMessageContaining("so the run for tuesday cannot start");
        await().during(Duration.ofSeconds(3)).atMost(LIMIT).until(() -> !retry.isDone() && !next.isDone());
        next.cancel(true);
        engine().revoke(before.waiters().get(0).session(), "instead of its expiry");
        engine().revoke(before.holders().get(0).session(), "instead of its expiry");

        assertThat(retry).succeedsWithin(LIMIT).isEqualTo(true);
    }

    private Future<Boolean> call(FlomClient client, LockRequest job, OncePer once) {
        return threads.submit(() -> client.runOnce(job, once, lock -> {}));
    }

    /** Prints how long the stop takes. The server is a process of its own, which halves the need for descriptors. */
    @Test
    @Tag("release")
    void promisesTenThousandSessions() throws Exception {
        List<String> command = new ArrayList<>(List.of(Jvm.program()));
        command.addAll(PackagedService.arguments());
        command.addAll(arguments("data"));
        // The default limit has no room for the client that waits for the start.
        command.add("--flom.server.max-connections=10001");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("log").toFile())
                .start();
        List<Socket> sockets = new ArrayList<>();
        try {
            client(port, false)
                    .acquire(LockRequest.of("ready").waitingAtMost(LIMIT))
                    .release();
            for (int i = 0; i < 10_000; i++) {
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), port));
                sockets.get(i).setSoTimeout((int) LIMIT.toMillis());
                FlomMessage request = new FlomMessage.LockRequest(null, "r" + i, 5, false, 1, true, 0, true)
                        .promising(PromiseAttributes.ACCEPTS);
                sockets.get(i).getOutputStream().write(MessageWriter.encode(request));
                assertThat(sockets.get(i).getInputStream().read()).isPositive();
            }
            long start = System.nanoTime();
            process.destroy();
            assertThat(process.waitFor()).isZero();
            System.out.println("the stop took " + (System.nanoTime() - start) / 1_000_000 + " ms");
            for (Socket socket : sockets) {
                assertThat(socket.getInputStream())
                        .asString(StandardCharsets.UTF_8)
                        .contains("state=\"promised\"");
            }
        } finally {
            process.destroyForcibly();
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
