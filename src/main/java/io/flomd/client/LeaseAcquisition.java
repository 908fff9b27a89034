package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.client.LockAcquirer.Grant;
import io.flomd.client.transport.AsyncThreads;
import io.flomd.client.transport.Times;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call that acquires a lock through the client's lease. If the lease is lost before the grant, the request is
 * repeated in a new lease. Callbacks drive this class, so a waiting request needs no thread. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the callbacks cannot fail, so their futures are not needed
final class LeaseAcquisition {
    final LockRequest request;
    final @Nullable String task;
    final Call call;
    /** When the request times out, or null if it has no timeout. */
    final @Nullable Long deadlineNanos;

    /** The take-over that has already sent this request over HTTP, or null for an ordinary request. */
    private final TakeOver.@Nullable Started begun;

    private final LeaseManager manager;
    final ClientSettings settings;
    /** The deadline for a server's first answer, or null if there is none. Repeating the request does not reset it. */
    private final @Nullable Long answerDeadlineNanos;
    /**
     * The outcome of the request. The caller invokes the supplier, which returns the grant or throws the failure. An
     * exception is therefore created with the caller's stack trace.
     */
    private final CompletableFuture<Supplier<Grant>> decision = new CompletableFuture<>();

    /** Announces the decision, and every later change of the request. */
    final ChangeSignal changes = new ChangeSignal();

    private volatile @Nullable LeaseRenewer renewer;
    private volatile @Nullable LeaseLockHandle latest;
    private volatile boolean cancelled;
    /** The deadline for finding a server during an outage. Null while the request is queued at a server. */
    @GuardedBy("this")
    private @Nullable Long searchUntilNanos;

    /**
     * Creates the acquisition and sends its request.
     *
     * @param begun the take-over that started the request over HTTP, or null
     */
    LeaseAcquisition(LockRequest request, Call call, LeaseManager manager, TakeOver.@Nullable Started begun) {
        this.request = request;
        this.call = call;
        this.begun = begun;
        this.manager = manager;
        this.settings = manager.acquirer.settings;
        this.task = call.taskOf(request, settings);
        this.deadlineNanos = request.deadlineNanos(call.startNanos());
        if (!request.mayWait()) {
            answerDeadlineNanos = call.startNanos() + Times.nanos(settings.answerLimit(request));
        } else {
            Long floor = (Long) (System.nanoTime() + Times.nanos(RequestFailover.FIRST_ANSWER_FLOOR));
            answerDeadlineNanos = deadlineNanos == null ? null : (Long) Math.max(deadlineNanos, floor);
        }
        ask();
    }

    private void ask() {
        if (decision.isDone()) {
            // The request was withdrawn since the last attempt. Do not send it again, because a server might grant the
            // lock and then block other clients for the keep time.
            return;
        }
        LeaseLockHandle sent = null;
        try {
            while (sent == null) {
                LeaseRenewer current = manager.current();
                renewer = current;
                sent = current.lease.submit(this);
            }
        } catch (IllegalStateException closed) {
            fail(LockAcquirer::closedException);
            return;
        }
        if (cancelled) {
            sent.drop();
        }
    }

    /**
     * Returns the request number that a take-over has already used in this lease, or null if a new number is needed.
     */
    @Nullable
    Long numberIn(ClientLease lease) {
        return begun == null || begun.lease() != lease ? null : (Long) begun.number();
    }

    void onSubmitted(LeaseLockHandle next) {
        latest = next;
    }

    /**
     * Records that no server is available for the request, and sets the deadline for finding one if it is not set yet.
     * Returns false if that deadline has passed.
     */
    synchronized boolean onOutage(Duration searchTime) {
        if (searchUntilNanos == null) {
            searchUntilNanos = System.nanoTime() + Times.nanos(searchTime);
        }
        return !isOver(searchUntilNanos);
    }

    synchronized void onServed() {
        searchUntilNanos = null;
    }

    private boolean fail(Supplier<RuntimeException> why) {
        return decide(() -> {
            throw why.get();
        });
    }

    private boolean decide(Supplier<Grant> result) {
        boolean isFirst = decision.complete(result);
        changes.announce();
        return isFirst;
    }

    void onChange(LeaseLockHandle from) {
        switch (from.state()) {
            case SENT, ACCEPTING -> {}
            case QUEUED -> failIfTimedOut();
            case HELD, LOST -> decide(() -> new Grant(from, Objects.requireNonNull(from.answer())));
            case REFUSED -> fail(() -> Refusals.of(request, from.server(), Objects.requireNonNull(from.answer())));
            case FAILED -> fail(() -> Objects.requireNonNull(from.failure()).copy());
            case DISCONNECTED -> retry(from);
            case KEEPING, RELEASING, ENDED -> fail(() -> ended(from));
        }
    }

    /**
     * Returns the exception for a request that finished without being decided. Either the client was closed, or one of
     * the locks was revoked before the grant reached this client.
     */
    private RuntimeException ended(LeaseLockHandle from) {
        LockAnswer last = from.answer();
        if (last != null && last.rc() == ReturnCode.INVALID_OPTION.code()) {
            return Refusals.of(request, from.server(), last);
        }
        LeaseReplyAttributes state =
                last == null || last.rc() != ReturnCode.LOCK_CANT_LOCK.code() ? null : last.lease();
        return state == null
                ? LockAcquirer.closedException()
                : new LockLostException(request.resource().text(), Losses.of(request, from.server(), state, null));
    }

    private static boolean isOver(@Nullable Long deadline) {
        return deadline != null && System.nanoTime() - deadline >= 0;
    }

    /**
     * Schedules a retry of the request. If the request has timed out, or no server is expected to accept it, fails the
     * request instead.
     */
    private void retry(LeaseLockHandle ended) {
        boolean isSearching = onOutage(settings.reconnectTimeout());
        boolean isRefused = ended.answer() != null && !ended.wasQueued();
        if (isOver(deadlineNanos)) {
            fail(() -> timeout(ended, null));
        } else if (!isSearching || (isRefused && !request.mayWait())) {
            fail(() -> new ServerUnavailableException(
                    "resource '" + request.resource() + "': server " + ended.server() + " is shutting down", null));
        } else if (!manager.defer(this::ask)) {
            fail(LockAcquirer::closedException);
        }
    }

    private void failIfTimedOut() {
        LeaseLockHandle last = Objects.requireNonNull(latest);
        FlomException outage = Objects.requireNonNull(renewer).outage();
        boolean isQueued = last.state() == LeaseLockMachine.State.QUEUED;
        if (!isAccepting()
                && isOver(isQueued ? deadlineNanos : answerDeadlineNanos)
                && fail(() -> timeout(last, outage))) {
            cancel();
        }
    }

    /** Whether the grant has arrived. The request then no longer times out, because its keep time may have started. */
    private boolean isAccepting() {
        LeaseLockHandle last = latest;
        return last != null
                && (last.state() == LeaseLockMachine.State.ACCEPTING
                        || last.state().isGranted());
    }

    private boolean isQueued() {
        LeaseLockHandle last = latest;
        return last != null && last.state() == LeaseLockMachine.State.QUEUED;
    }

    private @Nullable Connection connection() {
        LeaseRenewer current = renewer;
        return current == null ? null : current.lease.connection();
    }

    /** Withdraws the request or releases its lock. */
    void cancel() {
        fail(LockAcquirer::closedException);
        cancelled = true;
        LeaseLockHandle last = latest;
        if (last != null) {
            last.drop();
        }
    }

    private @Nullable Long nextDeadlineNanos() {
        if (isAccepting()) {
            return null;
        }
        return deadlineNanos == null || isOver(deadlineNanos) ? answerDeadlineNanos : deadlineNanos;
    }

    Grant await(ClientObserver observer) throws InterruptedException {
        QueuePoller poller = new QueuePoller(request, observer, this::isQueued);
        try {
            while (!changes.await(
                    decision::isDone, poller.poll(connection(), nextDeadlineNanos()), call.interruptible())) {
                failIfTimedOut();
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            cancel();
            throw e;
        }
        return decision.join().get();
    }

    /**
     * Returns the future outcome without blocking. The supplier in the future returns the grant or throws the failure.
     */
    CompletableFuture<Supplier<Grant>> decision() {
        watchDeadline();
        return decision;
    }

    private void watchDeadline() {
        Long next = nextDeadlineNanos();
        if (next != null && !decision.isDone()) {
            Future<?> timer = AsyncThreads.runAfter(next - System.nanoTime(), () -> {
                failIfTimedOut();
                watchDeadline();
            });
            decision.thenRun(() -> timer.cancel(false));
        }
    }

    private FlomException timeout(LeaseLockHandle last, @Nullable FlomException outage) {
        LockAnswer answer = last.answer();
        if (answer != null && last.isInQueue) {
            return Refusals.timeout(request, last.server(), answer);
        }
        String unanswered = outage == null ? "no server answered" : String.valueOf(outage.getMessage());
        return request.mayWait()
                ? Refusals.timeout(request, unanswered)
                : new FlomException(
                        ReturnCode.NETWORK_TIMEOUT,
                        "resource '" + request.resource() + "': " + unanswered + " in time");
    }
}
