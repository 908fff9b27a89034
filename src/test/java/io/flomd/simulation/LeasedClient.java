package io.flomd.simulation;

import io.flomd.engine.LeaseHandle;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect.LeaseReply;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionInfo;
import io.flomd.testing.Wish;
import java.time.Duration;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A simulated HTTP client that holds locks with a lease. Each request goes to a random node, answers may be lost, and
 * unanswered requests are retried. The client stops relying on its locks when it has had no confirmation for four
 * fifths of the lease's time to live.
 */
final class LeasedClient {
    static final Duration TTL = Duration.ofSeconds(20);
    private static final long TTL_MICROS = TTL.toNanos() / 1_000;
    private static final int PATIENCE_MICROS = 1_000_000;
    private static final int PAUSE_MICROS = 500_000;
    private static final int MAX_HOLD_MICROS = 12_000_000;
    private static final int LOST_IN = 10;
    private static final ResourceName NAME = ResourceName.of("/leased");

    /** The cluster, as this client sees it. */
    @FunctionalInterface
    interface Nodes {
        /** Sends a request to a random node, which may never answer. */
        void ask(LeaseKey key, Consumer<LeaseHandle> question, Consumer<LeaseReply> answer);
    }

    /** The client's next step. */
    private enum Aim {
        OPEN,
        LOCK,
        RELEASE
    }

    private final Scheduler scheduler;
    private final Random random;
    private final Nodes nodes;
    private final long endMicros;
    private final LeaseKey key;
    private Aim aim = Aim.OPEN;
    private long number = 1;
    private long question;
    private long believedUntilMicros = Long.MIN_VALUE;
    private long releaseMicros = Long.MAX_VALUE;
    private long token;
    private int locks;
    private boolean done;

    /**
     * @param maxStartMicros the latest time at which the client opens its lease
     * @param endMicros the time after which the client requests no more locks
     */
    LeasedClient(int id, Scheduler scheduler, Random random, Nodes nodes, int maxStartMicros, long endMicros) {
        this.scheduler = scheduler;
        this.random = random;
        this.nodes = nodes;
        this.endMicros = endMicros;
        this.key = new LeaseKey((long) id << 5, id);
        scheduler.after(random.nextInt(maxStartMicros), this::ask);
    }

    private void ask() {
        if (done) {
            return;
        }
        long asked = ++question;
        long sentMicros = scheduler.nowMicros();
        Aim aimed = aim;
        long request = number;
        // Pass copies of aim and number, because a node may repeat the request after this client has changed those
        // fields.
        nodes.ask(key, line -> put(line, aimed, request), stands -> {
            boolean isLost = random.nextInt(LOST_IN) == 0;
            if (!isLost) {
                scheduler.after(random.nextInt(20_000), () -> {
                    if (asked == question) {
                        take(stands, sentMicros);
                    }
                });
            }
        });
        scheduler.after(PATIENCE_MICROS, () -> {
            if (asked == question) {
                ask();
            }
        });
    }

    private void put(LeaseHandle line, Aim aimed, long request) {
        switch (aimed) {
            case OPEN -> line.open(new SessionInfo("http", "192.0.2.1:" + key.low(), null, 0), TTL);
            case LOCK -> line.acquire(request, wanted(request), LockTimes.NONE);
            case RELEASE -> line.release(request, false);
        }
    }

    /**
     * Returns the request with this number. Every second request asks for two locks, so that a node can fail while only
     * one of the two locks is granted.
     */
    private AcquireRequest wanted(long request) {
        return (request + key.low()) % 2 == 0
                ? Wish.of("/first PR", NAME.text()).request()
                : new AcquireRequest(NAME, LockMode.EX, 0, true, true, 0);
    }

    private void take(LeaseReply stands, long sentMicros) {
        if (stands.refusal() == Refusal.IMPOSSIBLE && wanted(number).compound() != null) {
            // Requests for several locks need table level 4, which the cluster has not reached yet. Skip this request.
            next();
            return;
        }
        switch (stands.status()) {
            case OPENED, RENEWED -> {
                aim = Aim.LOCK;
                ask();
            }
            case HELD -> hold(stands, sentMicros);
            case RELEASED -> next();
            case WAITING, UNKNOWN -> askLater(random.nextInt(PAUSE_MICROS));
            default -> throw new AssertionError("a client that never stopped asking is told " + stands);
        }
    }

    private void hold(LeaseReply stands, long sentMicros) {
        long held = stands.lock() == null ? 0 : stands.lock().token();
        if (aim == Aim.LOCK && releaseMicros == Long.MAX_VALUE) {
            token = held;
            locks++;
            releaseMicros = scheduler.nowMicros() + random.nextInt(MAX_HOLD_MICROS);
        } else if (held != token) {
            throw new AssertionError("request " + number + " had token " + token + ", and has " + held);
        }
        believedUntilMicros = sentMicros + TTL_MICROS / 5 * 4;
        if (scheduler.nowMicros() >= releaseMicros) {
            aim = Aim.RELEASE;
            believedUntilMicros = Long.MIN_VALUE;
            ask();
        } else {
            askLater((int) (TTL_MICROS / 5));
        }
    }

    private void next() {
        number++;
        releaseMicros = Long.MAX_VALUE;
        aim = Aim.LOCK;
        done = scheduler.nowMicros() > endMicros;
        askLater(random.nextInt(PAUSE_MICROS));
    }

    private void askLater(int micros) {
        long next = ++question;
        scheduler.after(micros, () -> {
            if (next == question) {
                ask();
            }
        });
    }

    /**
     * @throws AssertionError if the client thinks that it holds a lock which the cluster has not granted, or has
     *     granted to another client
     */
    void checkBelief(ClusterTruth truth) {
        if (believedUntilMicros > scheduler.nowMicros() && !truth.holds(peer(key), NAME.text())) {
            throw new AssertionError(peer(key) + " thinks that it holds " + NAME + ", and does not");
        }
    }

    /** Returns the name under which {@link ClusterTruth} knows the client of this lease. */
    static String peer(LeaseKey key) {
        return "lease " + key.low();
    }

    boolean isDone() {
        return done;
    }

    int locks() {
        return locks;
    }

    /** Returns the reply of a node that is not accepting clients. */
    static LeaseReply unknown(LeaseKey key) {
        return new LeaseReply(key.session(), 0, LeaseStatus.UNKNOWN, null, null, 0);
    }
}
