package io.flomd.client;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.resource.TextName;
import io.flomd.wire.CompoundAttributes;
import io.flomd.wire.OptionAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Request for a lock. Immutable; the {@code with} methods and others return changed copies.
 *
 * <p>By default a request is exclusive, for one unit, waits without limit, and creates the resource if it does not
 * exist.
 */
public final class LockRequest {
    static final int MAX_PRIORITY = 9;
    static final int MAX_GROUP_LENGTH = 100;
    static final int MAX_REASON_LENGTH = 200;

    private final RequestedLock lock;
    private final RequestTerms terms;
    private final RequestOptions options;
    /** The other locks, if this request is for several. */
    private final List<RequestedLock> others;

    private LockRequest(RequestedLock lock, RequestTerms terms, RequestOptions options, List<RequestedLock> others) {
        this.lock = lock;
        this.terms = terms;
        this.options = options;
        this.others = others;
    }

    private LockRequest with(RequestedLock changed) {
        return new LockRequest(changed, terms, options, others);
    }

    private LockRequest with(RequestTerms changed) {
        return new LockRequest(lock, changed, options, others);
    }

    private LockRequest with(RequestOptions changed) {
        return new LockRequest(lock, terms, changed, others);
    }

    private LockRequest withEach(UnaryOperator<RequestedLock> change) {
        return new LockRequest(
                change.apply(lock), terms, options, others.stream().map(change).toList());
    }

    /**
     * Requests the lock with this text as its name, such as a file, a class, a host or an order. It excludes only
     * programs that use the same text. A text that begins with a slash is a path, and also excludes the paths above and
     * below it.
     *
     * @throws IllegalArgumentException if the text is empty
     */
    public static LockRequest ofText(String name) {
        return of(TextName.of(name));
    }

    public static LockRequest of(ResourceName resource) {
        RequestedLock lock = new RequestedLock(resource, LockMode.EX, 1, true, 0, null, null);
        return new LockRequest(lock, RequestTerms.DEFAULT, RequestOptions.NONE, List.of());
    }

    /** @deprecated replaced by {@link #of(ResourceName)} */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // its annotation is in a library that programs do not have
    public static LockRequest of(io.flomd.lock.ResourceName resource) {
        return of(resource.present());
    }

    /**
     * Requests the resource with this name in FLoM's grammar, such as {@code licences[5]} or {@code red.green.blue}, of
     * which several clients can hold parts.
     *
     * @throws IllegalArgumentException if the name matches none of FLoM's patterns
     */
    public static LockRequest of(String resource) {
        try {
            return of(ResourceName.of(resource));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + "; LockRequest.ofText takes any text for one lock", e);
        }
    }

    /**
     * Returns a copy with another lock mode; relevant for simple and hierarchical resources. Of {@linkplain #and
     * several} locks, it changes only the first.
     */
    public LockRequest withMode(LockMode newMode) {
        return with(lock.withMode(newMode));
    }

    /** @deprecated replaced by {@link #withMode(LockMode)} */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // its annotation is in a library that programs do not have
    public LockRequest withMode(io.flomd.lock.LockMode newMode) {
        return withMode(newMode.present());
    }

    /**
     * Returns a copy for this number of units of a numeric resource, or of elements of a set; has no effect on other
     * types.
     *
     * @throws IllegalArgumentException if the quantity is less than 1
     */
    public LockRequest withQuantity(int newQuantity) {
        if (newQuantity < 1) {
            throw new IllegalArgumentException("quantity " + newQuantity + " is less than 1");
        }
        return with(lock.withQuantity(newQuantity));
    }

    /** Returns a copy that waits without limit. */
    public LockRequest waitingForever() {
        return waiting(RequestTerms.FOREVER);
    }

    /** Returns a copy that does not wait. */
    public LockRequest notWaiting() {
        return waiting(0);
    }

    /** Returns a copy that waits at most this long from the call; zero or less does not wait. */
    public LockRequest waitingAtMost(Duration limit) {
        return waiting(Times.millis(limit));
    }

    private LockRequest waiting(long limitMillis) {
        return with(new RequestTerms(limitMillis, holdMillis(), keepMillis(), isOwnedByThread()));
    }

    /** Returns a copy that does not create the resource, but waits until another client does. */
    public LockRequest withoutCreation() {
        return with(lock.withoutCreation());
    }

    /**
     * Returns a copy that sets how long the resource is kept unused, if this request creates it.
     *
     * @throws IllegalArgumentException if the time is negative or does not fit in 32 bits of milliseconds
     */
    public LockRequest keepingUnusedFor(Duration lifespan) {
        long millis = Times.millis(lifespan);
        if (lifespan.isNegative() || millis > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "lifespan " + lifespan + " is not between 0 and " + Integer.MAX_VALUE + " ms");
        }
        return with(lock.withLifespan((int) millis));
    }

    /**
     * Returns a copy with a maximum hold time, for a job that could hang. The lock ends this long after its grant,
     * unless {@link HeldLock#extend} gives it more time. The client needs a {@linkplain ClientSettings.Builder#lease
     * lease}.
     *
     * @throws IllegalArgumentException if the time is less than a millisecond
     */
    public LockRequest holdFor(Duration time) {
        long newHoldMillis = Times.atLeastOneMilli("hold time", time);
        return with(new RequestTerms(waitLimitMillis(), newHoldMillis, keepMillis(), isOwnedByThread()));
    }

    /** @deprecated replaced by {@link #holdFor} */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // its annotation is in a library that programs do not have
    public LockRequest endingAfter(Duration time) {
        return holdFor(time);
    }

    /**
     * Returns a copy with a minimum hold time, for a job that must run only once in each period. No other client gets
     * the lock for this long after its grant, even after its release or the end of its holder. Only for simple,
     * hierarchical and numeric resources. The client needs a {@linkplain ClientSettings.Builder#lease lease}.
     *
     * @throws IllegalArgumentException if the time is less than a millisecond
     */
    public LockRequest keepFor(Duration time) {
        return with(new RequestTerms(waitLimitMillis(), holdMillis(), millisToKeep(time), isOwnedByThread()));
    }

    /** @deprecated replaced by {@link #keepFor} */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // its annotation is in a library that programs do not have
    public LockRequest keptFor(Duration time) {
        return keepFor(time);
    }

    /**
     * Returns a copy for a lock that only the requesting thread releases. While this thread waits for another lock, it
     * releases none. This lets the server detect deadlocks, and end the latest wait with a {@link DeadlockException}.
     */
    public LockRequest ownedByThread() {
        return with(new RequestTerms(waitLimitMillis(), holdMillis(), keepMillis(), true));
    }

    /**
     * Returns a copy with this priority. Waiting requests with a higher one are granted first; the default is 0.
     *
     * @throws IllegalArgumentException if the priority is not 0 to 9
     */
    public LockRequest withPriority(int priority) {
        if (priority < 0 || priority > MAX_PRIORITY) {
            throw new IllegalArgumentException("priority " + priority + " is not 0 to " + MAX_PRIORITY);
        }
        return with(new RequestOptions(priority, group(), reason(), options.beside()));
    }

    /**
     * Returns a copy that ends the waiting requests of the same group that share a name with it, so that only the
     * newest one waits.
     *
     * @throws IllegalArgumentException if the group does not have 1 to 100 characters
     */
    public LockRequest withGroup(String group) {
        if (group.isEmpty() || group.length() > MAX_GROUP_LENGTH) {
            throw new IllegalArgumentException(
                    "group '" + group + "' does not have 1 to " + MAX_GROUP_LENGTH + " characters");
        }
        return with(new RequestOptions(priority(), group, reason(), options.beside()));
    }

    /** @deprecated replaced by {@link #withGroup} */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // its annotation is in a library that programs do not have
    public LockRequest replacing(String group) {
        return withGroup(group);
    }

    /**
     * Returns a copy for this element of a set, instead of any free one.
     *
     * @throws IllegalArgumentException if the resource is no set with this element, or the quantity is not 1
     */
    public LockRequest withElement(String element) {
        return with(lock.withElement(element));
    }

    /**
     * Returns a copy for work under a lock that is held on this name or a path above it. Such requests exclude each
     * other and those of {@code flom --under}, but do not wait for the held lock. Of {@linkplain #and several} locks,
     * this applies only to the first.
     *
     * <p>The server refuses the request unless the held lock covers its mode, quantity and element. If the held lock
     * ends, this one is {@linkplain HeldLock#onLost lost}, and other clients wait until it is released.
     *
     * @throws IllegalArgumentException if the held lock does not cover the name
     */
    public LockRequest under(HeldLock held) {
        for (HeldLock part : held.parts()) {
            if (resource().isSameOrBelow(part.resource()) && part.token().isPresent()) {
                return with(lock.under(Long.toString(part.token().getAsLong())));
            }
        }
        throw new IllegalArgumentException(
                "resource '" + resource() + "': the lock on '" + held.resource() + "' does not cover it");
    }

    /**
     * Like {@link #under(HeldLock)}, for the locks of a {@linkplain FlomClient#key key}. These must cover all locks of
     * this request.
     *
     * @throws IllegalArgumentException if the text is not a key
     */
    public LockRequest underKey(String key) {
        requireKey(key);
        return withEach(one -> one.under(key));
    }

    /**
     * Like {@link #underKey}, but a name that is outside the locks of the key is locked as usual.
     *
     * @throws IllegalArgumentException if the text is not a key
     */
    public LockRequest underKeyIfHeld(String key) {
        requireKey(key);
        return withEach(one -> one.under("?" + key));
    }

    private static void requireKey(String key) {
        if (!key.matches("[A-Za-z0-9_-]{22,64}")) {
            // The text may be almost a secret.
            throw new IllegalArgumentException(
                    "a key has 22 to 64 letters, digits, _ or -, but this one has " + key.length() + " characters");
        }
    }

    /**
     * Returns a copy that these locks of the requesting thread do not block, for example to write after reading, or to
     * lock a path above a held one. The result is a lock of its own. Both it and the held locks must be
     * {@linkplain #ownedByThread owned by the thread}. If two threads upgrade the same lock, the later one gets a
     * {@link DeadlockException}.
     *
     * @throws IllegalArgumentException if a lock has no fencing token
     */
    public LockRequest beside(HeldLock... own) {
        List<Long> tokens = new ArrayList<>();
        for (HeldLock held : own) {
            for (HeldLock part : held.parts()) {
                if (part.resource().type().hasModes()) {
                    tokens.add(part.token()
                            .orElseThrow(() -> new IllegalArgumentException(
                                    "the lock on '" + part.resource() + "' has no fencing token to name it by")));
                }
            }
        }
        return with(options.and(new RequestOptions(0, null, null, tokens)));
    }

    /** Returns a copy with a reason, which others see while they wait for the lock. Only 200 characters are sent. */
    public LockRequest withReason(String reason) {
        return with(new RequestOptions(
                priority(), group(), reason.isEmpty() ? null : RequestOptions.cut(reason), options.beside()));
    }

    /**
     * Returns a copy that also needs the locks of other requests: all or none. Each lock keeps its mode, quantity and
     * element. Times, owner, priority, group and reason apply to all. The highest priority of the requests counts.
     *
     * @throws IllegalArgumentException if one of the locks includes another, if the groups differ, or if another
     *     request has times or an owner of its own
     */
    public LockRequest and(LockRequest... more) {
        List<RequestedLock> all = new ArrayList<>(others);
        RequestOptions joined = options;
        for (LockRequest other : more) {
            if (!other.terms.equals(RequestTerms.DEFAULT)) {
                throw new IllegalArgumentException("request for resource '" + other.resource()
                        + "' has times or an owner: they are those of all locks, as in a.and(b).notWaiting()");
            }
            joined = joined.and(other.options);
            for (RequestedLock part : other.sortedLocks()) {
                lock.requireSeparate(part);
                all.forEach(one -> one.requireSeparate(part));
                all.add(part);
            }
        }
        return new LockRequest(lock, terms, joined, all);
    }

    static long millisToKeep(Duration time) {
        return Times.atLeastOneMilli("time to keep the lock", time);
    }

    public ResourceName resource() {
        return lock.resource();
    }

    public LockMode mode() {
        return lock.mode();
    }

    public int quantity() {
        return lock.quantity();
    }

    public boolean mayWait() {
        return terms.waitLimitMillis() != 0;
    }

    public boolean waitsForever() {
        return terms.waitLimitMillis() == RequestTerms.FOREVER;
    }

    /** Returns how long to wait, in milliseconds; -1 without limit, 0 not at all. */
    public long waitLimitMillis() {
        return terms.waitLimitMillis();
    }

    /** Returns null if the request has no limit, or does not wait. */
    @Nullable
    Long deadlineNanos(long startNanos) {
        return waitsForever() || !mayWait() ? null : (Long) (startNanos + Times.nanosOfMillis(waitLimitMillis()));
    }

    public boolean mayCreate() {
        return lock.mayCreate();
    }

    /**
     * Returns how long the resource is kept unused if this request creates it, in milliseconds; 0 for the server's
     * default.
     */
    public int lifespanMillis() {
        return lock.lifespanMillis();
    }

    /** Returns the maximum hold time in milliseconds; 0 for none. */
    public long holdMillis() {
        return terms.holdMillis();
    }

    /** Returns the minimum hold time in milliseconds; 0 for none. */
    public long keepMillis() {
        return terms.keepMillis();
    }

    /** Whether only the requesting thread releases the lock. */
    public boolean isOwnedByThread() {
        return terms.isOwnedByThread();
    }

    /** Returns 0 to 9; waiting requests with a higher priority are granted first. */
    public int priority() {
        return options.priority();
    }

    /** Returns the group in which this request replaces waiting ones; null for none. */
    public @Nullable String group() {
        return options.group();
    }

    /** Returns the requested element of a set; null for any. */
    public @Nullable String element() {
        return lock.element();
    }

    /** Returns the reason that others see; null for none. */
    public @Nullable String reason() {
        return options.reason();
    }

    /**
     * Returns a request for each lock, in the order in which they are acquired. Only the last one has the hold and keep
     * times, because they begin when all locks are granted.
     */
    public List<LockRequest> parts() {
        if (others.isEmpty()) {
            return List.of(this);
        }
        RequestTerms ofOthers = new RequestTerms(waitLimitMillis(), 0, 0, isOwnedByThread());
        List<LockRequest> parts = new ArrayList<>();
        for (RequestedLock one : sortedLocks()) {
            parts.add(new LockRequest(one, parts.size() == others.size() ? terms : ofOthers, options, List.of()));
        }
        return parts;
    }

    private List<RequestedLock> sortedLocks() {
        List<RequestedLock> all = new ArrayList<>(others);
        all.add(lock);
        all.sort(Comparator.comparing(RequestedLock::resource, ResourceName.ACQUISITION_ORDER));
        return all;
    }

    /** Whether only servers from table level 4 on know such a request. */
    boolean isCompound() {
        return !others.isEmpty() || lock.under() != null || !options.beside().isEmpty();
    }

    /** Whether any of the locks runs under another. */
    boolean hasParent() {
        boolean found = lock.under() != null;
        for (RequestedLock other : others) {
            found |= other.under() != null;
        }
        return found;
    }

    /** Whether the request is {@link #underKeyIfHeld} and under no other lock. */
    boolean hasOnlyOptionalParents() {
        return hasParent()
                && sortedLocks().stream()
                        .allMatch(one -> one.under() == null || one.under().startsWith("?"));
    }

    LockRequest withoutParents() {
        return withEach(one -> one.under(null));
    }

    /** Returns the fencing tokens of the held locks that do not block the request. */
    List<Long> besideTokens() {
        return options.beside();
    }

    LockRequest withoutBeside() {
        return with(new RequestOptions(priority(), group(), reason(), List.of()));
    }

    /** Returns a copy without priority and group, which only matter to a request that waits. */
    LockRequest withoutQueueOptions() {
        return with(new RequestOptions(0, null, reason(), options.beside()));
    }

    /** Returns a copy in which the locks with these names have this mode. */
    LockRequest withMode(Set<ResourceName> names, LockMode newMode) {
        return withEach(one -> names.contains(one.resource()) ? one.withMode(newMode) : one);
    }

    /** Compares no records, because the first comparison in a process takes a fifth of a run of {@code flom}. */
    boolean hasOptions() {
        return priority() != 0 || group() != null || reason() != null || hasOptionsOfLocks();
    }

    /** Whether a message needs options to say which locks it means. */
    boolean hasOptionsOfLocks() {
        return element() != null || (quantity() > 1 && resource().type() == ResourceType.SET) || isCompound();
    }

    /**
     * Returns null if there are none, so that other servers than flomd accept the request.
     *
     * @param startNanos when the client began to ask for the lock, which decides what is the latest request of a group
     */
    @Nullable
    OptionAttributes options(long startNanos) {
        if (!hasOptions()) {
            return null;
        }
        long waitedMillis = group() == null ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        return new OptionAttributes(
                priority(),
                group(),
                element(),
                reason(),
                Math.min(waitedMillis, Integer.MAX_VALUE),
                isCompound() ? compound(false) : null);
    }

    CompoundAttributes compound(boolean downgrades) {
        List<CompoundAttributes.Part> parts =
                sortedLocks().stream().map(RequestedLock::onWire).toList();
        return new CompoundAttributes(parts, options.beside(), downgrades);
    }

    boolean needsLease() {
        return terms.holdMillis() > 0 || terms.keepMillis() > 0;
    }

    @Override
    public String toString() {
        List<String> more = others.stream()
                .map(one -> one.describe(RequestTerms.DEFAULT, RequestOptions.NONE))
                .toList();
        return lock.describe(terms, options) + (others.isEmpty() ? "" : ", and " + more);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LockRequest request
                && lock.equals(request.lock)
                && terms.equals(request.terms)
                && options.equals(request.options)
                && others.equals(request.others);
    }

    @Override
    public int hashCode() {
        return Objects.hash(lock, terms, options, others);
    }
}
