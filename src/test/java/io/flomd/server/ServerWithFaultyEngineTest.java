package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.conformance.Rule;
import io.flomd.engine.EffectSink;
import io.flomd.engine.EngineDecorator;
import io.flomd.engine.LateEngine;
import io.flomd.engine.LockEngine;
import io.flomd.engine.LockSession;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionInfo;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests real connections with an engine that is slow, not ready or failing, and with sessions that an operator revokes.
 */
class ServerWithFaultyEngineTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void releasesLocksBeforeClosingConnectionEvenIfEngineIsSlow(long seed) {
        try (TestServer server = new TestServer(engine -> new LateEngine(engine, seed));
                TestClient other = server.connect()) {
            for (int round = 0; round < 30; round++) {
                try (TestClient holder = server.connect()) {
                    assertThat(holder.lock("r")).contains("rc=\"0\"");
                    if (round % 2 == 0) {
                        holder.tryHalfClose();
                    } else {
                        holder.send("</msg>");
                    }
                    assertThat(holder.receive()).isEqualTo("<EOF>");
                }
                assertThat(other.send(TestClient.lockMessage("r", 5, false)).receive())
                        .contains("rc=\"0\"");
                other.unlock("r");
                assertThat(other.send(TestClient.lockMessage("s", 0, false)).receive())
                        .contains("rc=\"0\"");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void answersInRequestOrderEvenIfEngineIsSlow(long seed) {
        int requests = 200;
        try (TestServer server = new TestServer(engine -> new LateEngine(engine, seed));
                TestClient client = server.connect()) {
            StringBuilder all = new StringBuilder();
            for (int i = 0; i < requests; i++) {
                all.append(TestClient.lockMessage(i % 3 == 0 ? "no-name" : "r" + i, 5, false));
            }
            client.send(TestClient.lockMessage("first", 5, false) + all);
            assertThat(client.receive()).contains("rc=\"0\"");
            for (int i = 0; i < requests; i++) {
                assertThat(client.receive()).contains(i % 3 == 0 ? "rc=\"-14\"" : "rc=\"0\"");
            }
        }
    }

    @Test
    @Rule("LK-228")
    void rejectsConnectionsWhileEngineIsNotReady() {
        AtomicBoolean ready = new AtomicBoolean(false);
        try (TestServer server = new TestServer(engine -> new EngineDecorator(engine) {
            @Override
            public @Nullable LockSession open(SessionInfo info, EffectSink sink) {
                return ready.get() ? super.open(info, sink) : null;
            }
        })) {
            try (TestClient early = server.connect()) {
                assertThat(early.isClosedByPeer()).isTrue();
            }
            assertThat(server.seen).contains("rejected NOT_READY").doesNotContain("connected tcp");
            await().atMost(TIMEOUT).until(() -> server.server.open.get() == 0);
            ready.set(true);
            try (TestClient client = server.connect()) {
                assertThat(client.lock("r")).contains("rc=\"0\"");
            }
        }
    }

    @Test
    void closesConnectionAndReleasesLocksWhenSessionIsRevoked() {
        try (TestServer server = new TestServer(engine -> engine);
                TestClient holder = server.connect();
                TestClient waiter = server.connect()) {
            assertThat(holder.lock("r")).contains("rc=\"0\"");
            assertThat(waiter.lock("r")).contains("rc=\"1\"");
            LockView.Holder held = server.view().resources().get(0).holders().get(0);
            server.engine.revoke(held.session(), "maintenance");
            assertThat(holder.receive()).isEqualTo("<EOF>");
            assertThat(waiter.receive()).contains("step=\"24\"><answer rc=\"0\"/>");
            assertThat(server.violations()).isEmpty();
        }
    }

    @Test
    void closesOnlyAffectedConnectionWhenEngineThrowsException() {
        try (TestServer server = new TestServer(engine -> failing(engine, () -> {
                    throw new IllegalStateException("planted");
                }));
                TestClient other = server.connect();
                TestClient client = server.connect()) {
            assertThat(other.lock("r")).contains("rc=\"0\"");
            client.send(TestClient.lockMessage("trigger", 5, true));
            assertThat(client.isClosedByPeer()).isTrue();
            await().atMost(TIMEOUT).until(() -> server.seen.contains("lost FAILED"));
            assertThat(server.seen).noneMatch(text -> text.startsWith("broken"));
            assertThat(other.lock("s")).contains("rc=\"0\"");
        }
    }

    @Test
    void treatsStackOverflowErrorAsFatal() {
        try (TestServer server = new TestServer(engine -> failing(engine, () -> {
                    throw new StackOverflowError("planted");
                }));
                TestClient client = server.connect()) {
            client.send(TestClient.lockMessage("trigger", 5, true));
            await().atMost(TIMEOUT)
                    .until(() -> server.seen.stream()
                            .anyMatch(text -> text.startsWith("broken the connection from 127.0.0.1")
                                    && text.endsWith("StackOverflowError: planted")));
        }
    }

    /** Returns an engine that runs the given failure when a client requests the resource "trigger". */
    private static LockEngine failing(LockEngine engine, Runnable planted) {
        return new EngineDecorator(engine) {
            @Override
            public @Nullable LockSession open(SessionInfo info, EffectSink sink) {
                LockSession session = super.open(info, sink);
                return session == null
                        ? null
                        : new SessionDecorator(session) {
                            @Override
                            public long acquire(AcquireRequest request) {
                                if (request.resource().text().equals("trigger")) {
                                    planted.run();
                                }
                                return super.acquire(request);
                            }
                        };
            }
        };
    }
}
