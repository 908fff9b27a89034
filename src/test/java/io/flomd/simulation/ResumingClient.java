package io.flomd.simulation;

import io.flomd.client.lease.PlayedSession.Socket;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.MalformedMessageException;
import io.flomd.wire.MessageReader;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.PromiseAttributes;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A model of a client without a lease that holds one lock through restarts. It checks the servers' side of the
 * protocol: the lock is never released while the client relies on a promise, and an orderly restart never costs it.
 */
final class ResumingClient {
    private static final long SECOND_NANOS = 1_000_000_000;

    boolean isOver;

    private final String name;
    private final ClientHost host;
    private final Random random;
    private final ClientSimulation world;

    private @Nullable Line line;
    private @Nullable LeaseReplyAttributes promise;
    private boolean isHolding;
    private long confirmedNanos;
    private int attempts;

    ResumingClient(String name, ClientHost host, Random random, ClientSimulation world) {
        this.name = name;
        this.host = host;
        this.random = random;
        this.world = world;
    }

    void onReleased(String resource) {
        if (resource.equals(name)
                && !isOver
                && relies()
                && !host.time.hasSleptWithin(Long.MAX_VALUE / 4)
                && !host.time.isAsleep()) {
            world.fail(name + " was released while its client relies on a promise");
        }
    }

    private boolean relies() {
        return promise != null && host.nanos() - confirmedNanos < promise.leftMillis() * 950_000;
    }

    void connect() {
        Line next = new Line();
        line = next;
        String address = host.addresses().get(attempts++ % host.addresses().size());
        host.connect(address, SECOND_NANOS, next, socket -> {
            next.socket = socket;
            if (socket == null) {
                next.close();
            } else if (promise == null) {
                next.ask(name, PromiseAttributes.ACCEPTS);
            } else {
                next.ask("", new PromiseAttributes(promise.promise(), attempts + "@" + promise.secret()));
            }
        });
    }

    private final class Line implements Socket {
        private final MessageReader reader = new MessageReader(1_023);
        private @Nullable Socket socket;
        private long sentNanos;
        private int answers;

        void ask(String resource, PromiseAttributes attributes) {
            sentNanos = host.nanos();
            socket.write(MessageWriter.encode(
                    new FlomMessage.LockRequest(null, resource, 5, false, 1, true, 0, true).promising(attributes)));
            int before = answers;
            // Most attempts to resume are patient, but some are abandoned just before their answer.
            boolean isHasty = promise != null && random.nextInt(4) == 0;
            host.after(isHasty ? 1_000_000 : 14 * SECOND_NANOS, () -> {
                if (answers == before) {
                    close();
                }
            });
        }

        @Override
        public void write(byte[] bytes) {
            reader.feed(bytes, 0, bytes.length);
            try {
                for (FlomMessage message = reader.next(); message != null && line == this; message = reader.next()) {
                    if (message instanceof LockAnswer answer) {
                        onAnswer(answer);
                    } else {
                        promise = ((FlomMessage.Ping) message).loss();
                        close();
                    }
                }
            } catch (MalformedMessageException e) {
                throw new AssertionError("the server sent an invalid message", e);
            }
        }

        private void onAnswer(LockAnswer answer) {
            LeaseReplyAttributes given = promise;
            promise = null;
            confirmedNanos = sentNanos;
            if (answers++ == 0 && answer.rc() != 0) {
                close();
                return;
            }
            isHolding = true;
            if (given != null) {
                world.outcomes.add(SimulatedApplication.Outcome.RESUMED);
                ask("", new PromiseAttributes(given.promise(), null));
            } else if (random.nextInt(8) == 0) {
                isHolding = false;
                close();
            } else {
                host.after(10 * SECOND_NANOS, () -> {
                    if (line == this) {
                        ask("", PromiseAttributes.ACCEPTS);
                    }
                });
            }
        }

        @Override
        public void close() {
            if (line != this) {
                return;
            }
            line = null;
            if (socket != null) {
                socket.close();
            }
            isOver = !relies();
            if (!isOver) {
                host.after(SECOND_NANOS / 2, ResumingClient.this::connect);
            } else if (isHolding && world.isOrdinaryDay) {
                world.fail(name + " has noticed a restart");
            }
        }
    }
}
