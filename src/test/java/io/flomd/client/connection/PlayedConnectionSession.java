package io.flomd.client.connection;

import io.flomd.client.ClientSettings;
import io.flomd.client.Internals;
import io.flomd.client.LockLoss;
import io.flomd.client.ServerUnavailableException;
import io.flomd.client.failover.Failover;
import io.flomd.client.failover.Patience;
import io.flomd.client.failover.PlayedConnector;
import io.flomd.client.failover.PlayedHost;
import io.flomd.client.failover.PlayedHost.Socket;
import io.flomd.client.failover.Refusals;
import io.flomd.client.failover.SessionTimeout;
import io.flomd.client.transport.Times;
import io.flomd.resource.LockMode;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.MalformedMessageException;
import io.flomd.wire.MessageReader;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.ReturnCode;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs a real {@link ConnectionSession} on a host that the test simulates, in place of {@link Connection},
 * {@link Heartbeat} and {@link Resumptions}. Single-threaded.
 */
public final class PlayedConnectionSession {
    /** The application that uses the connection. */
    public interface Caller {
        void onConnected();

        void onGranted(long token);

        /** Reports that the pending request has failed, or that no server was reached. */
        void onFailed();

        void onResumed();

        /**
         * Reports the end of the session, with the time that it leaves for work, or {@link Long#MAX_VALUE} if it sets
         * none.
         */
        void onEnded(LockLoss loss, long nanosToStop);
    }

    private final ClientSettings settings;
    private final PlayedHost host;
    private final PlayedConnector connector;
    private final Caller caller;

    private ConnectionSession session;
    private Line line;
    private @Nullable ConnectionRequest request;
    private String requestedName;
    private long attempts;
    private long wakeNanos;
    private final NavigableMap<Long, Long> sleeps = new TreeMap<>();

    public PlayedConnectionSession(ClientSettings settings, PlayedHost host, Caller caller) {
        this.settings = settings;
        this.host = host;
        this.connector = new PlayedConnector(settings, host);
        this.caller = caller;
        this.wakeNanos = host.nanos();
    }

    public void connect() {
        line = new Line();
        connector.connect(Failover.Attempt.ANY, line, (address, socket) -> {
            if (socket == null) {
                caller.onFailed();
            } else {
                session = line.open(address, socket);
                caller.onConnected();
                beat();
            }
        });
    }

    public void acquire(String name) {
        requestedName = name;
        request = new ConnectionRequest(false);
        send(
                session.announcing(new FlomMessage.LockRequest(null, name, LockMode.EX.code(), true, 1, true, 0, true)),
                request);
    }

    /** Releases a lock whose work has ended. */
    public void release(String name) {
        if (session.end() == null) {
            session.onReleased();
            send(new FlomMessage.Unlock(name, false), null);
        } else {
            session.onLostLockReleased(new FlomMessage.Unlock(name, true));
        }
        if (session.onWorkEnded(name)) {
            closeSocket();
            searchIfNeeded();
        }
    }

    private void searchIfNeeded() {
        if (session.claimSearch()) {
            new Resumption().attempt();
        }
    }

    /** Closes the connection in an orderly way. The process lives on. */
    public void close() {
        if (session == null) {
            return;
        }
        session.onClosing();
        if (session.mayCloseSocket()) {
            sayFarewell();
            line.socket.close();
        }
        host.after(
                session.isSuspended() ? 0 : nanosUntil(connector.failover.releaseWait.untilNanos(host.nanos())), () -> {
                    carryOut(session.close());
                    closeSocket();
                });
    }

    /** Tells the session that the host has slept. */
    public void wake(long sleptNanos) {
        wakeNanos = host.nanos() + 1;
        sleeps.merge(wakeNanos, sleptNanos, Long::sum);
    }

    /** Whether the application, if it asked now, would be told without a heartbeat that its locks are held. */
    public boolean isTrusted() {
        reportSleep();
        return session.isConfirmedSince(wakeNanos, host.nanos()) || session.isPromised(host.nanos());
    }

    private void reportSleep() {
        session.onSleep(
                wakeNanos,
                moment -> sleeps.tailMap(moment, false).values().stream().reduce(0L, Long::sum));
    }

    public boolean isSuspended() {
        return session.isSuspended();
    }

    /** Whether the session runs on this socket. */
    public boolean uses(Socket socket) {
        return socket.equals(line.socket);
    }

    private void beat() {
        reportSleep();
        carryOut(session.onTime(Heartbeat.answerNanos(settings), host.nanos()));
        if (session.needsHeartbeat(Times.nanos(settings.heartbeat()), wakeNanos, host.nanos())) {
            send(session.announcing(ConnectionSession.HEARTBEAT), new ConnectionRequest(true));
        }
        if (session.end() == null) {
            host.after(Heartbeat.MAX_CHECK_NANOS, this::beat);
        }
    }

    private void send(FlomMessage message, @Nullable ConnectionRequest answers) {
        if (session.onSending(message, answers, host.nanos())) {
            line.socket.write(MessageWriter.encode(message));
        }
    }

    private void carryOut(@Nullable ConnectionEffect effect) {
        if (effect instanceof ConnectionEffect.Answered answered) {
            answered.request().publish(answered.answer());
            reportDecision();
        } else if (effect instanceof ConnectionEffect.Suspended suspended) {
            line.abandon();
            new Resumption().attempt();
            fail(suspended.open());
        } else if (effect instanceof ConnectionEffect.Ended ended) {
            closeSocket();
            if (session.lingersUntilNanos() != Times.NEVER) {
                host.after(nanosUntil(session.lingersUntilNanos()), line::abandon);
            }
            Long stopBy = session.stopByNanos();
            caller.onEnded(ended.end().asLoss(), stopBy == null ? Long.MAX_VALUE : nanosUntil(stopBy));
            fail(ended.open());
        }
    }

    private long nanosUntil(long moment) {
        return Math.max(0, moment - host.nanos());
    }

    private void fail(List<ConnectionRequest> open) {
        open.forEach(one -> one.onEnd(session.whyUnusable()));
        reportDecision();
    }

    private void reportDecision() {
        if (request != null && !request.state().isOpen()) {
            ConnectionRequest decided = request;
            request = null;
            if (decided.state() == ConnectionRequest.State.HELD) {
                session.onHeld(requestedName);
                caller.onGranted(decided.answer().token());
            } else {
                caller.onFailed();
            }
        }
    }

    private void closeSocket() {
        if (session.mayCloseSocket()) {
            sayFarewell();
            line.close();
        }
    }

    private void sayFarewell() {
        FlomMessage farewell = session.takeFarewell();
        if (farewell != null) {
            line.socket.write(MessageWriter.encode(farewell));
        }
    }

    private void onSocketEnd() {
        carryOut(session.onSocketEnd(
                new ConnectionEnd(LockLoss.Kind.CONNECTION_BROKEN, ReturnCode.RECV_ERROR, "the connection broke")));
    }

    /** The search for a server after one promise. */
    private final class Resumption {
        private final Failover.Search search = connector.failover.searchForCall();
        private final Patience patience = session.resumePatience(settings, host.nanos());

        void attempt() {
            Line carrier = new Line();
            connector.connect(search.nextAttempt(nanosUntil(patience.endNanos()), true), carrier, (address, socket) -> {
                if (socket == null) {
                    proceed(search.onUnreachable(new ServerUnavailableException("no server", null)));
                } else {
                    carrier.open(address, socket);
                    ask(carrier, address);
                }
            });
        }

        private void ask(Line carrier, String address) {
            FlomMessage.LockRequest message = session.resumeRequest(settings, ++attempts);
            if (message == null) {
                carrier.abandon();
                return;
            }
            int addresses = host.addresses().size();
            carrier.onEnd = () -> proceed(search.onFailure(address, addresses, Refusals.shuttingDown(address)));
            carrier.owner.onSending(
                    message, new ConnectionRequest(true, answer -> onAnswer(carrier, answer)), host.nanos());
            carrier.socket.write(MessageWriter.encode(carrier.owner.announcing(message)));
            long limit = search.answerNanos(addresses, nanosUntil(patience.endNanos()));
            host.after(Math.min(limit, SessionTimeout.OF_CONNECTION.heartbeatNanos()), () -> {
                if (carrier != line) {
                    carrier.close();
                }
            });
        }

        private void onAnswer(Line carrier, LockAnswer answer) {
            ConnectionEffect effect = session.onResumeAnswer(carrier.owner, answer, host.nanos());
            if (effect instanceof ConnectionEffect.Resumed resumed) {
                line = carrier;
                line.owner = session;
                line.onEnd = PlayedConnectionSession.this::onSocketEnd;
                for (FlomMessage message : resumed.messages()) {
                    send(message, message instanceof FlomMessage.LockRequest ? new ConnectionRequest(true) : null);
                }
                caller.onResumed();
                if (session.isOver()) {
                    line.socket.close();
                }
            } else if (effect instanceof ConnectionEffect.NotResumed) {
                carrier.close();
            } else {
                carrier.abandon();
                carryOut(effect);
            }
        }

        private void proceed(Failover.@Nullable Round round) {
            long pause = round == null ? 0 : patience.onRound(round, host.nanos());
            if (pause < 0) {
                carryOut(session.onNoServer());
                searchIfNeeded();
            } else {
                host.after(pause, this::attempt);
            }
        }
    }

    /** A socket and its reader. */
    private final class Line implements Socket {
        private final MessageReader reader = new MessageReader(1_023);
        Socket socket;
        ConnectionSession owner;
        Runnable onEnd = PlayedConnectionSession.this::onSocketEnd;
        private boolean isOver;

        ConnectionSession open(String address, Socket opened) {
            socket = opened;
            owner = new ConnectionSession(new ConnectionSession.Endpoints(address, "192.0.2.1:1", false), host.nanos());
            owner.enableHeartbeats();
            owner.stateStopTime(Internals.statedStopTime(settings));
            return owner;
        }

        void abandon() {
            isOver = true;
            socket.close();
        }

        @Override
        public void write(byte[] bytes) {
            reader.feed(bytes, 0, bytes.length);
            try {
                for (FlomMessage message = reader.next(); message != null && !isOver; message = reader.next()) {
                    carryOut(owner.onMessage(message, host.nanos()));
                }
            } catch (MalformedMessageException | ConnectionEndedException e) {
                throw new AssertionError("the server has violated the protocol", e);
            }
        }

        @Override
        public void close() {
            if (!isOver) {
                abandon();
                onEnd.run();
            }
        }
    }
}
