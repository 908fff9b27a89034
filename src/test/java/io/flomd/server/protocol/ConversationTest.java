package io.flomd.server.protocol;

import static io.flomd.testing.Answers.CANNOT_WAIT;
import static io.flomd.testing.Answers.GRANTED;
import static io.flomd.testing.Answers.INVALID_NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.access.AccessControl;
import io.flomd.conformance.Rule;
import io.flomd.engine.EffectSink;
import io.flomd.engine.EngineClock;
import io.flomd.engine.EngineDecorator;
import io.flomd.engine.LockEngine;
import io.flomd.engine.LockSession;
import io.flomd.engine.NoTimer;
import io.flomd.engine.StandaloneEngine;
import io.flomd.engine.Validity;
import io.flomd.observability.RequestTraces;
import io.flomd.resource.ResourceName;
import io.flomd.server.RecordingListener;
import io.flomd.server.TestClient;
import io.flomd.server.TestServer;
import io.flomd.server.UnexpectedShutdown;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockEffect.SessionEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.timestamp.TableZone;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests {@link Conversation} with an engine whose effects are delivered only when the test says so. */
class ConversationTest {
    private static final int MAX_UNANSWERED = 3;
    /** Name of a transactional sequence. */
    private static final String NUMBERS = "_S_n[1]";

    private final Deque<Runnable> effects = new ArrayDeque<>();
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final List<String> seen = new ArrayList<>();
    private final HeldEngine engine = new HeldEngine(new StandaloneEngine(
            new LockTable(LockLimits.INITIAL, TableZone.UTC, 1),
            EngineClock.WALL,
            new NoTimer(),
            0,
            (command, applied) -> {},
            (where, cause) -> seen.add("broken " + cause)));
    private final Client client = new Client("client");

    @Test
    void defersLaterMessagesUntilFirstRequestIsAnswered() {
        client.say(lock("a") + lock("b"));
        assertThat(engine.requests).isEqualTo(1);
        assertThat(client.wantsBytes()).isFalse();
        deliverAll();
        assertThat(client.answers()).containsExactly(GRANTED, GRANTED);
        assertThat(client.wantsBytes()).isTrue();
    }

    @Test
    void delaysGrantWhileNodeIsUnsureThatItIsStillAClusterMember() {
        client.say(lock("a"));
        engine.validity = Validity.UNCONFIRMED;
        deliverAll();
        assertThat(client.answers()).isEmpty();
        assertThat(client.wantsBytes()).isFalse();
        client.pass();
        assertThat(client.answers()).isEmpty();
        engine.validity = Validity.VALID;
        client.pass();
        assertThat(client.answers()).containsExactly(GRANTED);
        assertThat(client.wantsBytes()).isTrue();
        assertThat(client.later).isEmpty();
    }

    @Test
    void ignoresRemainingMessagesOnceConnectionIsClosing() {
        client.say(lock("missing", 0) + lock("b") + "<nonsense></msg>");
        deliverAll();
        assertThat(client.answers()).containsExactly(CANNOT_WAIT, "half close");
        assertThat(engine.requests).isEqualTo(1);
        assertThat(seen).isEmpty();
    }

    @Test
    void closesConnectionOnlyAfterSessionHasEnded() {
        client.say(lock("a"));
        deliverAll();
        client.answers();
        client.conversation.onConnectionClosed();
        deliver(effects.size() - 1);
        assertThat(client.answers()).isEmpty();
        deliverAll();
        assertThat(client.answers()).containsExactly("close");
    }

    @Test
    void doesNotLoseUnlockWhenClientDisconnectsDuringOutage() {
        client.say(number());
        deliverAll();
        assertThat(client.sent.get(0)).contains("element=\"1\"");
        engine.validity = Validity.UNCONFIRMED;
        client.say(TestClient.unlockMessage(NUMBERS));
        client.conversation.onInputEnd();
        assertThat(client.answers()).containsExactly(GRANTED);
        engine.validity = Validity.VALID;
        client.pass();
        deliverAll();
        assertThat(client.answers()).containsExactly("close");
        Client next = new Client("next");
        next.say(number());
        deliverAll();
        assertThat(next.sent.get(0)).as("a number of its own").contains("element=\"2\"");
    }

    @Test
    void sendsAllAnswersBeforeClosingHalfClosedConnection() {
        client.say(lock("a") + lock("b") + lock("no-name") + lock("c") + lock("missing", 0));
        client.conversation.onInputEnd();
        assertThat(client.answers()).isEmpty();
        deliverAll();
        assertThat(client.answers()).containsExactly(GRANTED, GRANTED, INVALID_NAME, GRANTED, CANNOT_WAIT, "close");
    }

    @Test
    void ignoresRemainingRequestsAfterFatalError() {
        client.say(lock("missing", 0) + lock("b"));
        client.conversation.onInputEnd();
        deliverAll();
        assertThat(client.answers()).containsExactly(CANNOT_WAIT, "close");
    }

    @Test
    void answersEarlierRequestsBeforeClosingOnMalformedMessage() {
        client.say(lock("a"));
        deliverAll();
        client.say(lock("b") + lock("c") + "<nonsense></msg>");
        assertThat(client.answers()).containsExactly(GRANTED);
        deliverAll();
        assertThat(client.answers()).containsExactly(GRANTED, GRANTED, "close");
    }

    @Test
    void invalidResourceNameDoesNotChangeOrderOfAnswers() {
        client.say(lock("a"));
        deliverAll();
        client.say(lock("b") + lock("no-name") + lock("c"));
        assertThat(engine.requests).isEqualTo(2);
        deliverAll();
        assertThat(client.answers()).containsExactly(GRANTED, GRANTED, INVALID_NAME, GRANTED);
    }

    @Test
    @Rule("LK-226")
    void pausesReadingWhenUnansweredRequestsReachTheLimit() {
        client.say(lock("a"));
        deliverAll();
        client.say(lock("b") + lock("c"));
        assertThat(client.wantsBytes()).isTrue();
        assertThat(seen).isEmpty();
        client.say(lock("d") + lock("e"));
        assertThat(engine.requests).as("the limit and not one more").isEqualTo(1 + MAX_UNANSWERED);
        assertThat(client.wantsBytes()).isFalse();
        assertThat(seen).containsExactly("requests held");
        deliver(1);
        assertThat(engine.requests).isEqualTo(2 + MAX_UNANSWERED);
        deliverAll();
        assertThat(client.wantsBytes()).isTrue();
        assertThat(client.answers()).hasSize(5);
    }

    @Test
    void keepsSendingFencingTokensOnceClientHasAskedForOne() {
        client.say(lock("a"));
        deliverAll();
        client.say(lock("b") + lock("c").replace("lifespan", "token=\"1\" lifespan") + lock("d"));
        deliverAll();
        assertThat(client.sent).hasSize(4);
        assertThat(client.sent.get(1)).doesNotContain("token");
        assertThat(client.sent.get(2)).contains("token");
        assertThat(client.sent.get(3)).contains("token");
    }

    @Test
    void closesConnectionWhenOperatorRevokesSession() {
        client.say(lock("a"));
        deliverAll();
        engine.revoke(client.session.id(), "because");
        deliverAll();
        assertThat(client.answers()).containsExactly(GRANTED, "close");
        assertThat(seen).containsExactly("lost REVOKED");
    }

    @Test
    @Rule("LK-227")
    void closesConnectionOfHolderWhenOperatorRevokesItsLock() {
        client.say(lock("a"));
        deliverAll();
        engine.revoke(client.session.id(), ResourceName.of("a"), engine.lastNumber, "because");
        deliverAll();
        assertThat(client.answers()).containsExactly(GRANTED, "close");
        assertThat(seen).containsExactly("lost REVOKED");
        assertThat(engine.isIdle()).isFalse();
    }

    @Test
    void abortsConnectionWhenClientStopsReading() {
        client.say(lock("a"));
        client.conversation.onUnreadAnswers(ServerListener.Violation.UNREAD_ANSWERS);
        client.conversation.onUnreadAnswers(ServerListener.Violation.UNREAD_ANSWERS);
        assertThat(client.answers()).isEmpty();
        deliverAll();
        assertThat(client.answers()).containsExactly("abort");
        assertThat(seen).containsExactly("offence UNREAD_ANSWERS");
    }

    @Test
    void closesConnectionWhenFirstMessageDoesNotArriveInTime() {
        client.conversation.onTimeout();
        client.conversation.onTimeout();
        deliverAll();
        assertThat(client.answers()).containsExactly("close");
        assertThat(seen).containsExactly("offence FIRST_MESSAGE_TIMEOUT");
    }

    @Test
    void rejectsIllegalStateTransition() {
        client.conversation.onSessionEnded();
        assertThat(client.answers()).containsExactly("close");
        assertThatThrownBy(() -> client.conversation.transitionTo(Conversation.State.SERVING))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("a conversation that is ENDING cannot become SERVING");
    }

    private void deliver(int count) {
        for (int i = 0; i < count; i++) {
            effects.remove().run();
            runTasks();
        }
    }

    private void deliverAll() {
        while (!effects.isEmpty()) {
            deliver(1);
        }
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private static String number() {
        return lock(NUMBERS).replace("lifespan=\"0\"", "lifespan=\"60000\"");
    }

    private static String lock(String name) {
        return lock(name, 1);
    }

    private static String lock(String name, int create) {
        return TestClient.lockMessage(name, 0, false).replace("create=\"1\"", "create=\"" + create + "\"");
    }

    /** An engine that holds its effects back until the test delivers them. */
    private final class HeldEngine extends EngineDecorator {
        private int requests;
        private Validity validity = Validity.VALID;
        private long lastNumber;

        HeldEngine(LockEngine engine) {
            super(engine);
        }

        @Override
        public @Nullable LockSession open(SessionInfo info, EffectSink sink) {
            LockSession session = super.open(info, effect -> hold(effect, sink));
            return new SessionDecorator(session) {
                @Override
                public long acquire(AcquireRequest request) {
                    requests++;
                    lastNumber = super.acquire(request);
                    return lastNumber;
                }

                @Override
                public Validity validity() {
                    return validity;
                }
            };
        }

        private void hold(SessionEffect effect, EffectSink sink) {
            effects.add(() -> sink.accept(effect));
        }
    }

    /** A fake client with its conversation. It records the answers that it receives. */
    private final class Client implements ClientLink {
        private final List<String> sent = new ArrayList<>();
        private final List<String> shown = new ArrayList<>();
        private final List<Runnable> later = new ArrayList<>();
        private final Conversation conversation;
        private final LockSession session;

        Client(String name) {
            EffectInbox inbox = new EffectInbox(tasks::add, () -> true, this::onEffects);
            SessionInfo info = new SessionInfo("tcp", name, null, 0);
            session = engine.open(info, inbox);
            conversation = new Conversation(
                    new ConversationContext(
                            4096,
                            MAX_UNANSWERED,
                            engine,
                            new ResourceNameCache(),
                            new RecordingListener(seen),
                            RequestTraces.NONE,
                            AccessControl.OPEN,
                            new UnexpectedShutdown(),
                            "",
                            () -> 1,
                            EngineClock.WALL,
                            TestServer.LEASES),
                    new LockAnswers("server"),
                    info,
                    ClientIdentity.UNKNOWN,
                    this,
                    inbox,
                    session);
        }

        private void onEffects() {
            conversation.proceed();
        }

        void say(String text) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            conversation.onBytes(bytes, 0, bytes.length);
        }

        boolean wantsBytes() {
            return conversation.wantsBytes();
        }

        /**
         * Returns a short description of each answer that has arrived since the last call. If the connection was
         * closed, the list includes that event too.
         */
        List<String> answers() {
            List<String> news = List.copyOf(shown);
            shown.clear();
            return news;
        }

        @Override
        public SocketAddress peer() {
            return InetSocketAddress.createUnresolved("client", 1);
        }

        @Override
        public void schedule(Duration delay, Runnable action) {
            later.add(action);
        }

        /** Runs all delayed actions. */
        void pass() {
            List<Runnable> due = List.copyOf(later);
            later.clear();
            due.forEach(Runnable::run);
        }

        @Override
        public void send(byte[] message) {
            String text = new String(message, StandardCharsets.UTF_8);
            sent.add(text);
            shown.add(text.replaceAll("(?s).*step=\"(\\d+)\".*rc=\"(-?\\d+)\".*", "$1/$2"));
        }

        @Override
        public void close(CloseMode ending) {
            shown.add(ending.name().toLowerCase(Locale.ROOT).replace('_', ' '));
        }

        @Override
        public void startTimeout() {}

        @Override
        public void cancelTimeout() {}
    }
}
