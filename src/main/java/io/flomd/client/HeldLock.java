package io.flomd.client;

import io.flomd.client.connection.LockHandle;
import io.flomd.client.failover.ThreadTask;
import io.flomd.client.lease.LeaseDriver;
import io.flomd.client.lease.LeaseLockHandle;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.text.EscapedText;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A lock that the server has granted. It is held until it is released or lost.
 *
 * <pre>{@code
 * try (HeldLock lock = client.acquire(LockRequest.ofText("/report"))) {
 *     lock.onLost(loss -> job.cancel());
 *     job.run(lock.token());
 * } // throws LockLostException if the lock was lost meanwhile
 * }</pre>
 *
 * <p>A lock is lost when its connection closes, when its lease or maximum hold time expires, or when an operator
 * revokes it. Another client may then acquire it, so the work that it protects must stop.
 *
 * <p>This class is thread-safe, and any thread may release the lock.
 */
public final class HeldLock implements AutoCloseable {
    private final FlomClient client;
    final LockHandle handle;
    private final LockRequest request;
    private final List<HeldLock> parts;
    private final List<String> elements;
    private final @Nullable Long token;
    private final @Nullable String warning;
    /**
     * The owning thread's {@linkplain ThreadTask#losses() loss counter}, which also identifies that thread. Null if no
     * thread owns the lock.
     */
    final @Nullable AtomicInteger lossesOfThread;

    private final HolderState state = new HolderState();
    private volatile LockMode mode;
    /**
     * Whether the application rolled back one part of this lock before it released the other parts. If so, the release
     * of the whole lock is sent as a rollback.
     */
    private volatile boolean isPartRolledBack;
    /**
     * Whether the lock has a keep time. Until that time has passed, the server blocks other clients even if the lock is
     * released.
     */
    private volatile boolean isKept;
    /** True while {@link SeveralLocks} is acquiring further locks and has not returned this one to the application. */
    volatile boolean isProvisional;

    HeldLock(FlomClient client, LockHandle handle, LockRequest request, FlomMessage.LockAnswer grant) {
        this(
                client,
                handle,
                request,
                GrantedPart.allOf(request, grant, client.settings().tokenWanted()),
                grant.warning());
    }

    /**
     * Creates a lock from a grant.
     *
     * @param granted one entry for each lock of the request
     */
    private HeldLock(
            FlomClient client,
            LockHandle handle,
            LockRequest request,
            List<GrantedPart> granted,
            @Nullable String warning) {
        this.client = client;
        this.handle = handle;
        this.request = request;
        this.mode = request.mode();
        this.isKept = request.keepMillis() > 0;
        this.warning = warning == null ? null : EscapedText.plain(warning);
        this.lossesOfThread = request.isOwnedByThread() ? ThreadTask.losses() : null;
        if (granted.size() == 1) {
            this.parts = List.of(this);
            this.elements = granted.get(0).elementsOf(request.resource());
            this.token = granted.get(0).token();
            return;
        }
        List<HeldLock> each = new ArrayList<>();
        for (LockRequest part : request.parts()) {
            LockHandle ofPart = new PartHandle(this, handle, part.resource());
            each.add(new HeldLock(client, ofPart, part, List.of(granted.get(each.size())), null));
        }
        this.parts = List.copyOf(each);
        this.elements = elementsOf(parts);
        this.token = greatestToken(parts);
    }

    HeldLock(FlomClient client, SeveralLocks several, LockRequest request) {
        this.client = client;
        this.handle = several;
        this.request = request;
        this.mode = request.mode();
        this.parts = List.copyOf(several.locks());
        this.elements = elementsOf(parts);
        this.token = greatestToken(parts);
        this.warning = parts.stream()
                .map(lock -> lock.warning)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        this.lossesOfThread = null;
    }

    private static List<String> elementsOf(List<HeldLock> parts) {
        return parts.stream().flatMap(lock -> lock.elements.stream()).toList();
    }

    private static @Nullable Long greatestToken(List<HeldLock> parts) {
        return parts.stream()
                .map(lock -> lock.token)
                .filter(Objects::nonNull)
                .max(Comparator.naturalOrder())
                .orElse(null);
    }

    /** Returns the locked resource. For a request for several locks, this is the one that was named first. */
    public ResourceName resource() {
        return request.resource();
    }

    /** Returns the current mode of the lock on {@link #resource}. Only simple and hierarchical resources have modes. */
    public LockMode mode() {
        for (HeldLock part : parts) {
            if (part.resource().equals(resource())) {
                return part.mode;
            }
        }
        return mode;
    }

    /**
     * Returns the element that the server assigned: the member of a set, the value of a sequence, or a timestamp. If
     * several members were granted, this is the first. It is null for other types of resource.
     */
    public @Nullable String element() {
        return elements.isEmpty() ? null : elements.get(0);
    }

    /** Returns all elements that the server assigned, for example several members of a set. The list may be empty. */
    public List<String> elements() {
        return elements;
    }

    /**
     * Returns the individual locks of a request for {@linkplain LockRequest#and several locks}, or a list with only
     * this lock.
     *
     * <p>The parts are lost together. A part on a simple or hierarchical resource can be released before the others,
     * unless the locks have a {@linkplain #keepFor keep time}. Any other part stays locked until all parts are
     * released.
     */
    public List<HeldLock> parts() {
        return parts;
    }

    /**
     * Returns the server's warning about this lock, or null if there is none. A warning means that other clients use a
     * similar name, such as {@code licences[4]} instead of {@code licences[5]}, and that this lock does not exclude
     * them.
     */
    public @Nullable String warning() {
        return warning;
    }

    /**
     * Returns the fencing token, a number that is greater than the token of every earlier grant. Send it with each
     * write, so that the protected resource can reject a client that has lost its lock. The result is empty if the
     * server provides no tokens.
     */
    public OptionalLong token() {
        return token == null ? OptionalLong.empty() : OptionalLong.of(token);
    }

    /** Returns the address of the server through which the lock is held. */
    public String server() {
        return handle.server();
    }

    /**
     * Returns whether the lock is neither released nor known to be lost. If it was lost, {@link #loss} has the reason.
     *
     * <p>This method normally returns immediately. After this host has slept or its virtual machine was paused, another
     * client may have the lock. In that case the method asks the server, and returns false if none answers within
     * {@link ClientSettings#tryTimeout}. During an orderly restart of the server, it returns true unless the sleep has
     * used up the grace time.
     */
    public boolean isHeld() {
        if (state.isHeld() && handle.isTrusted(client.sleep)) {
            return state.isHeld();
        }
        updateLoss();
        return false;
    }

    /**
     * Asks the handle whether the lock is lost, and records the loss even if the background threads have not reported
     * it yet. Both {@link #isHeld} and the release call this method, so that they agree on whether the lock was lost.
     */
    private void updateLoss() {
        LockLoss noticed = handle.noticedLoss();
        if (noticed != null) {
            onLoss(noticed);
        }
    }

    /** Returns how the lock was lost, or null if it was not lost. */
    public @Nullable LockLoss loss() {
        return state.loss();
    }

    /**
     * Returns the time within which the work must stop, after the lock was lost because the client lost contact with
     * its server. No server releases the lock for silence during that time. A server that has restarted without its
     * data may grant it sooner, and one that has seen the connection close waits only for the
     * {@linkplain ClientSettings.Builder#stopTime stop time}.
     *
     * @return zero if the time has passed; empty if the lock is not lost, if the server reported the loss, or if the
     *     client sends no heartbeats
     */
    public Optional<Duration> timeToStop() {
        Long stopByNanos = loss() == null ? null : handle.stopByNanos();
        return stopByNanos == null
                ? Optional.empty()
                : Optional.of(Duration.ofNanos(Math.max(0, stopByNanos - System.nanoTime())));
    }

    /**
     * Registers a listener that is called once if the lock is lost before it is released.
     *
     * <p>If the lock is already lost, the listener runs immediately on the calling thread. Otherwise it runs on one of
     * the client's 16 listener threads, or on the thread that {@linkplain FlomClient#close closes} the client.
     */
    public void onLost(Consumer<LockLoss> listener) {
        state.onLost(listener);
    }

    /**
     * Extends a lock with a {@linkplain LockRequest#holdFor maximum hold time}, so that it expires no sooner than this
     * time from now.
     *
     * <p>This method does not wait for the server. If the confirmation arrives too late, the lock is
     * {@linkplain #onLost lost}. If the server refuses the time, the lock keeps its expiry time, and {@link #release}
     * throws an exception with the reason.
     *
     * @throws LockLostException if the lock is already lost
     * @throws IllegalStateException if the lock was released, or has no maximum hold time
     */
    public void extend(Duration time) {
        extend(time, Duration.ZERO);
    }

    /**
     * Like {@link #extend}, but waits up to {@link ClientSettings#tryTimeout} for the server's confirmation.
     *
     * @return true if the extension is confirmed; false if the lock was lost meanwhile, or no server answered in time
     * @throws FlomException if the server refuses the time, in which case the lock keeps its expiry time
     */
    public boolean tryExtend(Duration time) {
        return extend(time, client.settings().tryTimeout());
    }

    /**
     * Extends the lock, and returns whether the server confirmed that in time.
     *
     * @param limit how long to wait for the server's answer; zero does not wait
     */
    boolean extend(Duration time, Duration limit) {
        requireHeld();
        return handle.extend(time, limit);
    }

    /**
     * Keeps other clients from acquiring the lock for at least this time from now, even if it is released or this
     * process exits. Use this instead of {@link LockRequest#keepFor} if a job does not know the time of its next run
     * until it is running.
     *
     * <p>The call never shortens an earlier keep time. If the lock's maximum hold time would expire before the given
     * time, it is extended. If the server refuses the time, nothing changes, and {@link #release} throws an exception
     * with the reason.
     *
     * @throws LockLostException if the lock is already lost
     * @throws IllegalStateException if the lock was released, or the client has no
     *     {@linkplain ClientSettings.Builder#lease lease}
     * @throws IllegalArgumentException if the time is less than a millisecond
     */
    public void keepFor(Duration time) {
        LockRequest.millisToKeep(time);
        requireHeld();
        handle.keepFor(time);
        isKept = true;
    }

    /**
     * Like {@link #keepFor}, but waits for the server's confirmation for as long as the lease lives.
     *
     * @return false if the lock was lost before a server confirmed the time
     * @throws FlomException if the server refuses the time
     */
    public boolean tryKeepFor(Duration time) {
        keepFor(time);
        return handle.awaitRecorded();
    }

    /**
     * Changes the lock to a weaker mode atomically, so that no other client can acquire it in between. For example, a
     * writer becomes a reader with {@link LockMode#PR}. The lock keeps its fencing token and its hold times. If it
     * consists of several locks, all those that have modes are changed.
     *
     * <p>The call waits up to {@link ClientSettings#tryTimeout} for the server. If no answer arrives in that time, the
     * client treats the lock as downgraded.
     *
     * @throws IllegalArgumentException if the resource has no modes, or the new mode is not weaker than or equal to the
     *     current one
     * @throws LockLostException if the lock is already lost
     * @throws IllegalStateException if the lock was released
     * @throws FlomException if the server refuses, because a request {@linkplain LockRequest#under under} this lock
     *     needs the stronger mode or because the server is the original FLoM daemon. The lock then keeps its mode
     */
    public void downgrade(LockMode weaker) {
        requireHeld();
        List<HeldLock> changed = parts.stream()
                .filter(part -> part.resource().type().hasModes() && part.state.isHeld())
                .toList();
        if (changed.isEmpty()) {
            throw new IllegalArgumentException("resource '" + resource() + "' has no lock modes");
        }
        for (HeldLock part : changed) {
            if (!part.mode.covers(weaker)) {
                throw new IllegalArgumentException("resource '" + part.resource() + "': mode " + weaker
                        + " is not weaker than the current mode " + part.mode);
            }
        }
        Set<ResourceName> names = changed.stream().map(HeldLock::resource).collect(Collectors.toSet());
        handle.downgrade(names, weaker, client.settings().tryTimeout());
        changed.forEach(part -> part.mode = weaker);
    }

    void requireHeld() {
        state.requireHeld(resource());
    }

    /**
     * Releases the lock. For a transactional sequence, this commits the value. Further calls do nothing. Release a lost
     * lock too, as soon as its work has stopped, because a server may still keep it.
     *
     * <p>A release that commits a value or follows {@link #keepFor} waits for a server to confirm that, and is retried
     * while the lease lives. Any other release may return before the server has processed it. The server has done so by
     * the time {@link FlomClient#close()} returns, or the next request on the same connection is answered.
     *
     * @throws LockLostException if the lock was lost before this call
     * @throws FlomException if the release cannot be sent or confirmed, or if the server refused an earlier
     *     {@link #extend} or {@link #keepFor}. In the second case the lock is still released
     */
    public void release() {
        end(false);
    }

    /**
     * Releases the lock without committing the value of a transactional sequence, so that the next client gets the same
     * value. For other resources this is the same as {@link #release}.
     *
     * @return whether the resource is transactional
     * @throws LockLostException if the lock was lost before this call
     * @throws FlomException if the release cannot be sent
     */
    public boolean rollback() {
        boolean transactional = request.isTransactional();
        end(transactional);
        return transactional;
    }

    /**
     * Like {@link #rollback}, but sends the rollback flag for every type of resource, as the {@code flom} command does.
     *
     * @throws LockLostException if the lock was lost before this call
     * @throws FlomException if the release cannot be sent
     */
    public void releaseAfterFailure() {
        end(true);
    }

    private void end(boolean rollback) {
        if (state.isHeld()) {
            updateLoss();
        }
        if (!markReleased()) {
            return;
        }
        LockLoss known = loss();
        if (known == null) {
            sendRelease(rollback);
            if (!handle.awaitRecorded()) {
                throw new FlomException(
                        ReturnCode.CONNECTION_CLOSED,
                        "resource '" + resource() + "': no server confirmed "
                                + (request.commitsOnRelease(rollback)
                                        ? "the commit, so the value may be issued again"
                                        : "the keep time, so the job may run again"));
            }
            return;
        }
        handle.onWorkEnded();
        if (request.isCompound() || handle instanceof PartHandle) {
            // When one part of a compound lock is lost, the server keeps the other parts so that the holder can stop
            // its work first. Release them now.
            handle.drop();
        }
        throw new LockLostException(resource().text(), known);
    }

    void sendRelease(boolean rollback) {
        client.forget(this);
        handle.release(rollback);
    }

    /**
     * Called when the application releases one part. If it is the last part, this method releases the whole lock.
     * Otherwise it downgrades the part to mode NL if possible, which makes the part available to other clients.
     */
    void onPartReleased(ResourceName name, boolean rollback) {
        if (rollback) {
            isPartRolledBack = true;
        }
        if (parts.stream().allMatch(part -> part.state.isReleased())) {
            end(isPartRolledBack);
        } else if (name.type().hasModes() && !isKept && state.isHeld()) {
            handle.downgrade(Set.of(name), LockMode.NL, Duration.ZERO);
        }
    }

    /** Returns the parts of a compound lock that are released and lost together with it; empty for other locks. */
    private List<HeldLock> dependentParts() {
        return parts.get(0).handle instanceof PartHandle && parts.size() > 1 ? parts : List.of();
    }

    /** Marks the lock as released. Returns false if it was already released. */
    private boolean markReleased() {
        if (!state.release()) {
            return false;
        }
        for (HeldLock part : dependentParts()) {
            part.markReleased();
        }
        return true;
    }

    /** Same as {@link #release}, so it throws a {@link LockLostException} if the lock was lost. */
    @Override
    public void close() {
        release();
    }

    /** Whether this lock conflicts with the given request, which must be for a single lock. */
    boolean excludes(LockRequest other) {
        for (HeldLock part : parts) {
            if (part.resource().type().hasModes()
                    && part.isRelatedTo(other.resource())
                    && !part.mode.isCompatibleWith(other.mode())
                    && !part.state.isReleased()
                    && (part.token == null || !other.besideTokens().contains(part.token))) {
                return true;
            }
        }
        return false;
    }

    /** Whether any part of this lock is on the given resource, on an ancestor of it, or on a descendant of it. */
    boolean overlaps(ResourceName other) {
        return parts.stream().anyMatch(part -> part.isRelatedTo(other));
    }

    private boolean isRelatedTo(ResourceName other) {
        return resource().isSameOrBelow(other) || other.isSameOrBelow(resource());
    }

    /** Returns null if the lock belongs to a connection. */
    @Nullable
    LeaseDriver lease() {
        if (handle instanceof SeveralLocks several) {
            return several.locks().get(0).lease();
        }
        return handle instanceof LeaseLockHandle own ? own.driver : null;
    }

    /** Detaches the lock from this client without releasing it at the server, for {@link FlomClient#leave}. */
    LockHandle leave() {
        markReleased();
        client.forget(this);
        return handle;
    }

    @Override
    public String toString() {
        String status = loss() != null ? "lost" : state.isHeld() ? "held" : "released";
        return status + " lock on resource "
                + parts.stream().map(lock -> "'" + lock.resource() + "'").collect(Collectors.joining(" and "))
                + (elements.isEmpty() ? "" : ", element " + String.join(", ", elements))
                + (token == null ? "" : ", token " + token) + ", at server " + server();
    }

    void onLoss(LockLoss known) {
        List<Runnable> calls = lose(known);
        if (calls != null) {
            client.listenerCalls().run(calls);
        }
    }

    /**
     * Marks the lock as lost, and returns the listener calls that the caller must run. Returns null if the lock was
     * already released or lost.
     */
    @Nullable
    List<Runnable> lose(LockLoss known) {
        List<Runnable> calls = state.lose(known);
        if (calls == null) {
            return null;
        }
        for (HeldLock part : dependentParts()) {
            calls.addAll(Objects.requireNonNullElse(part.lose(known), List.of()));
        }
        if (lossesOfThread != null && !(handle instanceof PartHandle)) {
            lossesOfThread.incrementAndGet();
        }
        client.forget(this);
        return calls;
    }
}
