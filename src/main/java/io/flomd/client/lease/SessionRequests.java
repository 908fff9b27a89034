package io.flomd.client.lease;

import io.flomd.client.FlomException;
import io.flomd.client.failover.Failover.Round;
import io.flomd.client.failover.Patience;
import io.flomd.client.transport.Times;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a {@link LeaseSession}. After each change of a request, this class sends its message, schedules its
 * next deadline and tells its listener.
 *
 * <p>Requests are first sent in the order of their numbers. If one arrived after many with higher numbers, the server
 * would treat it as already finished. The class has no clock, threads or sockets. Not thread-safe.
 */
final class SessionRequests {
    private final NavigableMap<Long, LeaseRequest> byNumber = new TreeMap<>();
    private final NavigableSet<LeaseRequest> byDeadline = new TreeSet<>(SessionRequests::compareDeadlines);

    private long lastNumber;
    private @Nullable LeaseLink link;
    /** The number of messages on the link that await their replies. */
    private int unanswered;

    private long quietSinceNanos;
    private boolean hasRoundFailed;

    private static int compareDeadlines(LeaseRequest one, LeaseRequest other) {
        int order = Long.signum(one.scheduledNanos - other.scheduledNanos);
        return order == 0 ? Long.compare(one.number, other.number) : order;
    }

    long nextNumber() {
        return ++lastNumber;
    }

    boolean isEmpty() {
        return byNumber.isEmpty();
    }

    /** Whether the application may be working under a lock. */
    boolean hasHolders() {
        return byNumber.values().stream()
                .anyMatch(request -> request.machine.state().isGranted());
    }

    /** Returns the requests whose locks the application has received, and a server may still keep. */
    List<LeaseRequest> granted() {
        List<LeaseRequest> granted = new ArrayList<>();
        for (LeaseRequest request : byNumber.values()) {
            if (request.grant != null) {
                granted.add(request);
            }
        }
        return granted;
    }

    long dueNanos() {
        return byDeadline.isEmpty() ? Times.NEVER : byDeadline.first().scheduledNanos;
    }

    /** Returns when the server will have owed a reply and said nothing for this time, or {@link Times#NEVER}. */
    long quietUntil(long nanos) {
        return unanswered > 0 ? quietSinceNanos + nanos : Times.NEVER;
    }

    void add(LeaseRequest request, long number, long nowNanos) {
        request.number = number;
        request.resend();
        byNumber.put(number, request);
        update(request, nowNanos);
    }

    /** Uses this link from now on, and sends the state of all requests. */
    void attach(LeaseLink next, long nowNanos) {
        link = next;
        forEach(nowNanos, LeaseRequest::resend);
    }

    void detach(FlomException why, long nowNanos) {
        forgetLink();
        forEach(nowNanos, request -> request.onDetached(why, nowNanos));
    }

    void forgetLink() {
        link = null;
        unanswered = 0;
    }

    void onRound(Round round, long nowNanos) {
        hasRoundFailed = true;
        forEach(nowNanos, request -> request.onRound(round, nowNanos));
    }

    /** Handles a renewal. It shows that a server that was slow still has the requests that it has queued. */
    void onRenewed(long nowNanos) {
        quietSinceNanos = nowNanos;
        if (hasRoundFailed) {
            hasRoundFailed = false;
            for (LeaseRequest request : byNumber.values()) {
                if (!request.isDecided() && request.patience.isQueued()) {
                    request.patience.onQueued(nowNanos);
                }
            }
        }
    }

    /** Asks the server when each lock with a hold time expires. */
    void refreshExpiries(long nowNanos) {
        forEach(nowNanos, request -> {
            if (request.machine.forgetExpiry()) {
                request.resend();
            }
        });
    }

    void onAnswer(LockAnswer answer, LeaseReplyAttributes reply, long nowNanos) {
        unanswered -= answer.step() == LockAnswer.FIRST ? 1 : 0;
        quietSinceNanos = nowNanos;
        LeaseRequest request = byNumber.get(reply.request());
        if (request != null) {
            request.onAnswer(answer, reply, nowNanos);
            update(request, nowNanos);
        }
    }

    Stream<Patience> undecided() {
        return byNumber.values().stream()
                .filter(request -> !request.isDecided())
                .map(request -> request.patience);
    }

    /**
     * Handles all deadlines that have passed. Returns whether a request has started again, and needs a lease.
     *
     * @param unreachable why the client has no working connection, or null
     */
    boolean onTime(@Nullable FlomException unreachable, long nowNanos) {
        boolean needsLease = false;
        while (Times.hasPassed(dueNanos(), nowNanos)) {
            LeaseRequest request = byDeadline.first();
            schedule(request, Times.NEVER);
            if (unreachable != null && !request.isDecided()) {
                request.patience.onUnreachable(unreachable);
            }
            if (request.onTime(nowNanos)) {
                needsLease = true;
                byNumber.remove(request.number);
                add(request, nextNumber(), nowNanos);
            } else {
                update(request, nowNanos);
            }
        }
        return needsLease;
    }

    void forEach(long nowNanos, Consumer<LeaseRequest> change) {
        for (LeaseRequest request : List.copyOf(byNumber.values())) {
            change.accept(request);
            update(request, nowNanos);
        }
    }

    void update(LeaseRequest request, long nowNanos) {
        LeaseLink open = link;
        FlomMessage message = open == null ? null : request.takeMessage(nowNanos);
        if (open != null && message != null) {
            quietSinceNanos = unanswered++ == 0 ? nowNanos : quietSinceNanos;
            request.server = open.server;
            open.send(message);
        }
        schedule(request, request.dueNanos());
        if (request.isFinished()) {
            byNumber.remove(request.number);
        }
        request.listener.run();
    }

    private void schedule(LeaseRequest request, long dueNanos) {
        if (request.scheduledNanos != Times.NEVER) {
            byDeadline.remove(request);
        }
        request.scheduledNanos = dueNanos;
        if (dueNanos != Times.NEVER) {
            byDeadline.add(request);
        }
    }
}
