package io.flomd.observability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.resource.LockMode;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.ViewQuery;
import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the Java client against a server on loopback, and checks what an observation handler receives. */
class LockTracesTest {
    private static final int MAX_TRACED_LOCKS = 2;
    private static final String TRACEPARENT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    private final List<Observation.Context> started = new CopyOnWriteArrayList<>();
    private final List<Observation.Context> stopped = new CopyOnWriteArrayList<>();
    private final SimpleMeterRegistry meterRegistry = new SimpleMeterRegistry();
    private boolean failing;

    private final LockTraces traces = traces();
    private final TestServer server = new TestServer(traces);
    private @Nullable String traceparent = TRACEPARENT;
    private final FlomClient client = client();

    private LockTraces traces() {
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public void onStart(Observation.Context context) {
                if (failing) {
                    throw new IllegalStateException("does not trace");
                }
                started.add(context);
            }

            @Override
            public void onStop(Observation.Context context) {
                stopped.add(context);
            }

            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }
        });
        Meters meters = new Meters(meterRegistry);
        return new LockTraces(observations, MAX_TRACED_LOCKS, meters);
    }

    private FlomClient client() {
        int port = Objects.requireNonNull(server.server.address()).getPort();
        return new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", port))
                .traceparent(() -> traceparent)
                .build());
    }

    @AfterEach
    void checkThatAllTracesEnded() {
        client.close();
        if (!failing) {
            await().atMost(Duration.ofSeconds(60)).until(() -> traces.traced() == 0);
            assertThat(stopped).hasSameElementsAs(started);
        }
        server.close();
        traces.close();
    }

    @Test
    void addsLockSpansToClientTrace() throws InterruptedException {
        HeldLock lock = client.acquire(LockRequest.of("invoices").withMode(LockMode.PW));
        long token = lock.token().orElseThrow();
        lock.release();
        awaitStopped(2);
        Observation.Context wait = stopped.get(0);
        assertThat(wait.getName()).isEqualTo("flom.lock.wait");
        assertThat(values(wait.getLowCardinalityKeyValues()))
                .containsExactly("flom.mode=PW", "flom.outcome=granted", "flom.type=simple");
        assertThat(values(wait.getHighCardinalityKeyValues()))
                .hasSize(3)
                .anyMatch(peer -> peer.startsWith("flom.peer=127.0.0.1:"))
                .contains("flom.resource=invoices")
                .anyMatch(session -> session.matches("flom.session=\\d+-1"));
        assertThat(carried(wait)).isEqualTo(TRACEPARENT);

        Observation.Context hold = stopped.get(1);
        assertThat(hold.getName()).isEqualTo("flom.lock.hold");
        assertThat(values(hold.getLowCardinalityKeyValues()))
                .containsExactly("flom.mode=PW", "flom.outcome=released", "flom.type=simple");
        assertThat(values(hold.getHighCardinalityKeyValues()))
                .hasSize(4)
                .contains("flom.token=" + token, "flom.resource=invoices");
        assertThat(Objects.requireNonNull(hold.getParentObservation()).getContextView())
                .isSameAs(wait);
    }

    @Test
    void startsNewTraceWhenClientSendsNoTraceparent() throws InterruptedException {
        traceparent = null;
        acquire("a").release();
        awaitStopped(2);
        assertThat(carried(stopped.get(0))).isNull();
    }

    @Test
    void recordsHowEachLockRequestAndEachHeldLockEnded() throws InterruptedException {
        HeldLock lock = acquire("a");
        assertThatThrownBy(() -> client.acquire(LockRequest.of("a").notWaiting()))
                .isInstanceOf(LockNotAcquiredException.class);
        awaitStopped(2);
        assertThatThrownBy(() -> client.acquire(LockRequest.of("a").waitingAtMost(Duration.ofMillis(1))))
                .isInstanceOf(LockNotAcquiredException.class);
        awaitStopped(3);
        server.engine.revoke(holder(), "it hangs");
        await().until(() -> !lock.isHeld());
        awaitStopped(4);
        try (FlomClient leaver = client()) {
            assertThat(leaver.acquire(LockRequest.of("b")).isHeld()).isTrue();
        }
        awaitStopped(6);
        assertThat(outcomes()).containsExactly("granted", "busy", "abandoned", "revoked", "granted", "released");
    }

    @Test
    void doesNotStartAnotherTraceWhenLockIsExtended() throws InterruptedException {
        int port = server.address().getPort();
        try (FlomClient leased = new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", port))
                .traceparent(() -> traceparent)
                .lease(Duration.ofSeconds(30))
                .build())) {
            HeldLock lock = leased.acquire(LockRequest.of("a").holdFor(Duration.ofMinutes(1)));
            lock.extend(Duration.ofMinutes(2));
            lock.release();
            awaitStopped(2);
            assertThat(carried(stopped.get(0))).isEqualTo(TRACEPARENT);
            HeldLock kept = leased.acquire(LockRequest.of("b").keepFor(Duration.ofMillis(1)));
            await().until(() -> traces.traced() == 1);
            kept.release();
            awaitStopped(4);
        }
        assertThat(outcomes().subList(0, 3)).containsExactly("granted", "released", "granted");
        assertThat(outcomes().get(3)).isIn("released", "kept");
    }

    @Test
    void doesNotTraceNewLocksWhileTooManyLocksAreBeingTraced() throws InterruptedException {
        List<HeldLock> locks = List.of(acquire("a"), acquire("b"));
        assertThat(limited()).isZero();
        HeldLock more = acquire("c");
        assertThat(limited()).isEqualTo(1);
        more.release();
        locks.forEach(HeldLock::release);
        awaitStopped(4);
        assertThat(outcomes()).containsExactly("granted", "granted", "released", "released");
        await().until(() -> traces.traced() == 0);
        acquire("d").release();
        awaitStopped(6);
    }

    @Test
    void recordsLockAsLostWhenSessionEnds() throws InterruptedException {
        HeldLock lock = acquire("a");
        awaitStopped(1);
        traces.onSessionEnded(holder());
        awaitStopped(2);
        lock.release();
        assertThat(outcomes()).containsExactly("granted", "lost");
    }

    @Test
    void disablesTracingButStillAcquiresLocksWhenTracingHandlerThrows() throws InterruptedException {
        failing = true;
        acquire("a").release();
        await().until(() -> meterRegistry.get("flom.meters.failed").counter().count() == 1);
        acquire("a").release();
        assertThat(started).isEmpty();
        assertThat(meterRegistry.get("flom.meters.failed").counter().count()).isEqualTo(1);
    }

    private HeldLock acquire(String resource) throws InterruptedException {
        return client.acquire(LockRequest.of(resource));
    }

    /** Returns the session that holds the only resource in the table. */
    private SessionId holder() {
        LockView view = server.engine.view(ViewQuery.all(10)).view();
        return view.resources().get(0).holders().get(0).session();
    }

    private void awaitStopped(int number) {
        await().atMost(Duration.ofSeconds(60)).until(() -> stopped.size() >= number);
        assertThat(stopped).hasSize(number);
    }

    private double limited() {
        return meterRegistry
                .get("flom.limits")
                .tag("limit", "max-traced-locks")
                .counter()
                .count();
    }

    private List<String> outcomes() {
        return stopped.stream()
                .map(context -> Objects.requireNonNull(context.getLowCardinalityKeyValue("flom.outcome"))
                        .getValue())
                .toList();
    }

    private static List<String> values(Iterable<KeyValue> keyValues) {
        return KeyValues.of(keyValues).stream()
                .map(pair -> pair.getKey() + "=" + pair.getValue())
                .toList();
    }

    @SuppressWarnings("unchecked")
    private static @Nullable String carried(Observation.Context context) {
        ReceiverContext<String> receiver = (ReceiverContext<String>) context;
        return receiver.getGetter().get(Objects.requireNonNull(receiver.getCarrier()), "traceparent");
    }
}
