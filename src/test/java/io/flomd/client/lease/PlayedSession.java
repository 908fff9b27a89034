package io.flomd.client.lease;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.Internals;
import io.flomd.client.LockLoss;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerUnavailableException;
import io.flomd.client.failover.Call;
import io.flomd.client.failover.Failover;
import io.flomd.client.failover.Patience;
import io.flomd.client.failover.PlayedConnector;
import io.flomd.client.failover.PlayedHost;
import io.flomd.client.failover.PlayedHost.Socket;
import io.flomd.client.transport.Times;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.MalformedMessageException;
import io.flomd.wire.MessageReader;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Runs a real {@link LeaseSession} on a host that the test simulates, in place of the driver. Single-threaded. */
public final class PlayedSession {
    /** The caller of one request. */
    public interface Caller {
        void onGranted(String secret, long token, Runnable release);

        void onFailed(RuntimeException why);

        /** Reports a loss, with the time that the lease leaves for work, or {@link Long#MAX_VALUE} if it sets none. */
        void onLost(LockLoss loss, long nanosToStop);
    }

    private final ClientSettings settings;
    private final PlayedHost host;
    private final PlayedConnector connector;
    private final LeaseSession session;
    private final Queue<Runnable> afterEvent = new ArrayDeque<>();
    private long timerNanos = Times.NEVER;
    private long lastNanos;

    public PlayedSession(ClientSettings settings, PlayedHost host, Random random) {
        this.settings = settings;
        this.host = host;
        this.connector = new PlayedConnector(settings, host);
        this.session = new LeaseSession(settings, settings.lease(), connector.failover, new LeaseSession.Environment() {
            @Override
            public String newSecret() {
                return new UUID(random.nextLong(), random.nextLong()).toString();
            }

            @Override
            public LeaseLink connect(Failover.Attempt attempt) {
                Link link = new Link();
                afterEvent.add(() -> connector.connect(attempt, link, link::onConnected));
                return link;
            }
        });
    }

    public void acquire(LockRequest request, Caller caller) {
        run(now -> session.submit(new Request(request, caller, now).state, null, now));
    }

    /** Tells the session that the host has slept. */
    public void wake(long sleptNanos) {
        run(now -> session.onWake(sleptNanos, now));
    }

    /** Whether the application, if it asked now, would be told that the locks of this lease are held. */
    public boolean trusts(String secret) {
        Duration left = session.left(host.nanos());
        return secret.equals(session.secret()) && left != null && left.compareTo(Duration.ZERO) > 0;
    }

    public boolean isAtRest() {
        return session.isAtRest();
    }

    private void run(LongConsumer event) {
        lastNanos = Math.max(lastNanos + 1, host.nanos());
        session.onTime(lastNanos);
        event.accept(lastNanos);
        session.onTime(lastNanos);
        long due = session.dueNanos();
        if (due < timerNanos) {
            timerNanos = due;
            host.after(Math.max(0, due - lastNanos), () -> {
                if (timerNanos == due) {
                    timerNanos = Times.NEVER;
                    run(now -> {});
                }
            });
        }
        while (!afterEvent.isEmpty()) {
            afterEvent.remove().run();
        }
    }

    private final class Request {
        final LeaseRequest state;
        private final Caller caller;
        private boolean isDecided;
        private boolean isLost;

        Request(LockRequest request, Caller caller, long now) {
            Patience patience = new Patience(Patience.Limits.of(request, settings), request, settings, now, now);
            Call call = new Call(now, true, null, null, null);
            this.caller = caller;
            this.state = new LeaseRequest(
                    request, call, null, patience, settings, settings.lease(), () -> afterEvent.add(this::publish));
        }

        private void publish() {
            if (!isDecided && state.isDecided()) {
                isDecided = true;
                if (state.failure == null) {
                    if (state.grant.token() == null) {
                        throw new AssertionError("a grant has no fencing token");
                    }
                    caller.onGranted(String.valueOf(session.secret()), state.grant.token(), this::release);
                } else {
                    caller.onFailed(state.failure.get());
                }
            }
            if (!isLost && state.loss != null) {
                isLost = true;
                caller.onLost(
                        state.loss,
                        state.stopByNanos == null ? Long.MAX_VALUE : Math.max(0, state.stopByNanos - lastNanos));
            }
        }

        private void release() {
            run(now -> {
                state.release(isLost);
                session.onChanged(state, now);
            });
        }
    }

    private final class Link extends LeaseLink implements Socket {
        private final MessageReader reader = new MessageReader(1_023);
        private @Nullable Socket socket;
        private boolean isClosed;

        void onConnected(String address, @Nullable Socket opened) {
            socket = opened;
            if (opened == null) {
                run(now -> session.onFailure(this, new ServerUnavailableException("no server", null), now));
            } else if (isClosed) {
                opened.close();
            } else {
                run(now -> session.onConnected(this, address, host.addresses().size(), now));
            }
        }

        @Override
        void send(LeaseLink.Message message) {
            send(message.onWire(settings, null, null));
        }

        @Override
        void send(FlomMessage message) {
            socket.write(MessageWriter.encode(message));
        }

        @Override
        void close(boolean isFinished) {
            isClosed = true;
            if (socket != null) {
                socket.close();
            }
        }

        @Override
        public void close() {
            FlomException why = Internals.unavailable(ReturnCode.RECV_ERROR, "closed", null);
            run(now -> session.onFailure(this, why, now));
        }

        @Override
        public void write(byte[] bytes) {
            reader.feed(bytes, 0, bytes.length);
            try {
                for (FlomMessage message = reader.next(); message != null; message = reader.next()) {
                    LockAnswer answer = (LockAnswer) message;
                    run(now -> session.onAnswer(this, answer, now));
                }
            } catch (MalformedMessageException e) {
                throw new AssertionError("the server sent an invalid message", e);
            }
        }
    }
}
