package io.flomd.client;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.text.EscapedText;
import io.flomd.wire.FlomMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A granted lock, until it is released, rolled back or lost.
 *
 * <p>The lock is lost when its connection ends: the server has freed it, or soon will. Thread-safe.
 */
public final class HeldLock implements AutoCloseable {
    private final FlomClient client;
    final LockHandle handle;
    private final LockRequest request;
    private final List<HeldLock> parts;
    private final List<String> elements;
    private final @Nullable Long token;
    private final @Nullable String warning;
    /** Number of locks that the owning thread has lost; null if no thread owns the lock. */
    private final @Nullable AtomicInteger lossesOfThread;

    private final HolderState state = new HolderState();
    private volatile LockMode mode;
    /** Whether a part was released with a rollback before the others. */
    private volatile boolean isPartRolledBack;
    /** Whether the server keeps the lock after its release. */
    private volatile boolean isKept;
    /** Whether {@link SeveralLocks} still waits for other locks, so that the application does not know this one. */
    volatile boolean isProvisional;

    HeldLock(FlomClient client, LockHandle handle, LockRequest request, FlomMessage.LockAnswer grant) {
        this(
                client,
                handle,
                request,
                GrantedPart.allOf(request, grant, client.settings().tokenWanted()),
                grant.warning());
    }

    /** @param granted one for each of the request's parts */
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

    /** Returns the resource; the one that the request names first if it is for several. */
    public ResourceName resource() {
        return request.resource();
    }

    /** Returns the mode of the lock on {@link #resource}; relevant for simple and hierarchical resources. */
    public LockMode mode() {
        for (HeldLock part : parts) {
            if (part.resource().equals(resource())) {
                return part.mode;
            }
        }
        return mode;
    }

    /**
     * Returns the member of a set, value of a sequence or time of a timestamp; null for other types. Of several
     * members, returns the first.
     */
    public @Nullable String element() {
        return elements.isEmpty() ? null : elements.get(0);
    }

    /** Returns all members of a set that this lock has, or else {@link #element} if there is one. */
    public List<String> elements() {
        return elements;
    }

    /**
     * Returns each lock of a request for {@linkplain LockRequest#and several}; otherwise only this one. They are lost
     * together. A part with a mode may be released before the others, unless the locks are {@linkplain #keepFor kept};
     * any other part stays locked until all are released.
     */
    public List<HeldLock> parts() {
        return parts;
    }

    /**
     * Returns a human-readable warning of the server: the lock may not exclude clients that it should, because they use
     * another name, such as {@code licences[4]} for {@code licences[5]}. Null if there is none.
     */
    public @Nullable String warning() {
        return warning;
    }

    /** Returns the fencing token, which is greater than all earlier ones. Empty if the server gives none. */
    public OptionalLong token() {
        return token == null ? OptionalLong.empty() : OptionalLong.of(token);
    }

    public String server() {
        return handle.server();
    }

    /**
     * Whether the lock is neither released nor known to be lost.
     *
     * <p>While this host sleeps or its virtual machine is paused, another client may get the lock. Afterwards this
     * method asks the server, and returns false if none answers within {@link ClientSettings#tryTimeout}. If it returns
     * false for a lock that was lost, {@link #loss} has the reason.
     */
    public boolean isHeld() {
        if (state.isHeld() && handle.isConfirmedSince(client.wokenNanos())) {
            return state.isHeld();
        }
        updateLoss();
        return false;
    }

    /** Records a loss that the client's own threads have not reported to this lock yet. */
    private void updateLoss() {
        LockLoss noticed = handle.noticedLoss();
        if (noticed != null) {
            onLoss(noticed);
        }
    }

    /** Returns how the lock was lost; null if it was not. */
    public @Nullable LockLoss loss() {
        return state.loss();
    }

    /**
     * Calls the listener once if the lock is lost before its release; at once if it is lost already. A later call comes
     * on one of the client's 16 listener threads.
     */
    public void onLost(Consumer<LockLoss> listener) {
        state.onLost(listener);
    }

    /**
     * Extends the lock to at least this time from now. Only for locks of a {@linkplain ClientSettings.Builder#lease
     * lease} with a {@linkplain LockRequest#holdFor maximum hold time}. Does not wait for the server: if its
     * confirmation comes too late, {@link #onLost} reports the loss. If it refuses the time, the lock keeps its old
     * end, and {@link #release} throws the reason.
     *
     * @throws LockLostException if the lock was lost before
     * @throws IllegalStateException if the lock was released, or has no maximum hold time
     */
    public void extend(Duration time) {
        extend(time, Duration.ZERO);
    }

    /**
     * Like {@link #extend}, but waits for the server's answer, at most {@link ClientSettings#tryTimeout}.
     *
     * @return whether the lock has this time for certain; false if it was lost, or no server has answered yet
     * @throws FlomException if the server refuses the time; the lock keeps its old end
     */
    public boolean tryExtend(Duration time) {
        return extend(time, client.settings().tryTimeout());
    }

    /** @param limit how long to wait for the server's answer; zero does not wait */
    boolean extend(Duration time, Duration limit) {
        requireHeld();
        return handle.extend(time, limit);
    }

    /**
     * Blocks the lock for other clients for at least this time from now, even after its release or the end of its
     * holder. Like {@link LockRequest#keepFor}, for a job that learns only while it runs when it may run next. Never
     * shortens the time, and extends an earlier end of the lock. If the server refuses the time, nothing changes, and
     * {@link #release} throws the reason.
     *
     * @throws LockLostException if the lock was lost before
     * @throws IllegalStateException if the lock was released, or belongs to no {@linkplain ClientSettings.Builder#lease
     *     lease}
     * @throws IllegalArgumentException if the time is less than a millisecond
     */
    public void keepFor(Duration time) {
        LockRequest.millisToKeep(time);
        requireHeld();
        handle.keepFor(time);
        isKept = true;
    }

    /**
     * Weakens the mode of the lock in one step, so that no other client comes between. For example, a writer goes on as
     * a reader with {@link LockMode#PR}. The lock keeps its fencing token and its times. Of several locks, this changes
     * all that have modes. Waits for the server's answer, at most {@link ClientSettings#tryTimeout}; without one, the
     * lock counts as downgraded.
     *
     * @throws IllegalArgumentException if the lock has no mode, or if the new one excludes a mode that it does not
     * @throws LockLostException if the lock was lost before
     * @throws IllegalStateException if the lock was released
     * @throws FlomException if the server refuses the mode, because it does not cover a request under the lock or the
     *     server is of an earlier release; the lock keeps its mode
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
                        + " is not weaker than its mode " + part.mode);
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
     * Releases the lock and uses up the value of a transactional sequence. Does nothing if the lock was released
     * before.
     *
     * <p>FLoM does not confirm releases. The server has processed the release when {@link FlomClient#close()} returns,
     * or when the next request on this connection is answered.
     *
     * @throws LockLostException if the lock was lost before
     * @throws FlomException if the release cannot be sent, or the server has refused the time of {@link #extend} or
     *     {@link #keepFor}; the lock is released in the latter case
     */
    public void release() {
        end(false);
    }

    /**
     * Releases the lock, so that the value of a transactional sequence is given out again.
     *
     * @return whether the resource is transactional; if not, the lock was only released
     * @throws LockLostException if the lock was lost before
     * @throws FlomException if the release cannot be sent
     */
    public boolean rollback() {
        boolean transactional = parts.stream().anyMatch(lock -> lock.resource().isTransactional());
        end(transactional);
        return transactional;
    }

    /**
     * Like {@link #rollback}, but sends the rollback flag for every type of resource, as the {@code flom} command does.
     *
     * @throws LockLostException if the lock was lost before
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
            return;
        }
        if (request.isCompound() || handle instanceof PartHandle) {
            // The server has kept other clients out until now, because the work under the lock may have gone on.
            handle.drop();
        }
        throw new LockLostException(resource().text(), known);
    }

    void sendRelease(boolean rollback) {
        client.forget(this);
        handle.release(rollback);
    }

    /** Releases the whole after its last part. Before that, frees the part for others if that is possible. */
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

    /** Returns the parts that have no handle at the server, and so share the state of this lock. */
    private List<HeldLock> dependentParts() {
        return parts.get(0).handle instanceof PartHandle && parts.size() > 1 ? parts : List.of();
    }

    /** Marks the lock as released. Returns false if it was released before. */
    private boolean markReleased() {
        if (!state.release()) {
            return false;
        }
        dependentParts().forEach(HeldLock::markReleased);
        return true;
    }

    /** Releases the lock; throws if it was lost, like {@link #release}. */
    @Override
    public void close() {
        release();
    }

    /** Whether the lock keeps the request, which is for one lock, from being granted. */
    boolean excludes(LockRequest other) {
        for (HeldLock part : parts) {
            if (part.resource().type().hasModes()
                    && part.isAround(other.resource())
                    && !part.mode.isCompatibleWith(other.mode())
                    && !part.state.isReleased()
                    && (part.token == null || !other.besideTokens().contains(part.token))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a part of the lock is on this resource, or on one above or below it. */
    boolean overlaps(ResourceName other) {
        return parts.stream().anyMatch(part -> part.isAround(other));
    }

    private boolean isAround(ResourceName other) {
        return resource().isSameOrBelow(other) || other.isSameOrBelow(resource());
    }

    /** @param losses the {@linkplain ThreadTask#losses() counter} of the thread */
    boolean isOwnedBy(AtomicInteger losses) {
        return lossesOfThread == losses;
    }

    /** Keeps the lock for other processes: this client no longer releases it. */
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

    /** Returns the calls for the listeners; null if the lock was released or lost before. */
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
