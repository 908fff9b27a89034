package io.flomd.client;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one thread holds through one client. All reentrant interfaces share this record, so they can be nested in each
 * other. These are the rules:
 *
 * <ol>
 *   <li>A lock stays in the record until its last use has ended.
 *   <li>While a lost lock is in the record, the thread can neither reenter nor acquire a name that overlaps it. A new
 *       lock would have a new token, with which data that was read under the lost lock would pass a fencing check.
 *   <li>The token of a name never decreases while the thread holds it.
 * </ol>
 *
 * <p>The class performs no IO and is not thread-safe. The cost of an operation depends only on the overlapping locks.
 *
 * <p><b>Internal:</b> public only for the Spring Boot starter.
 */
public final class HoldRecord<L extends HoldRecord.Held> {
    /** What the record needs to know about a lock. Locks are compared by identity. */
    public interface Held {
        List<ResourceName> names();

        /** Whether the lock satisfies this request for a single lock. */
        boolean covers(LockRequest part);

        /** Returns null while the lock is held. */
        @Nullable
        LockLoss loss();

        /** Returns the token of the grant, or zero if it has none. */
        long token();
    }

    /** One reason to hold a lock: a lock call, a running method or an open transaction. */
    public record Use<L>(L lock, LockMode mode) {}

    private record CallKey(Object view, ResourceName name) {}

    private static final class Entry {
        final Map<LockMode, Integer> uses = new EnumMap<>(LockMode.class);
        long token;
    }

    private final NameIndex<L> index = new NameIndex<>();
    private final Map<L, Entry> entries = new HashMap<>();
    private final Map<CallKey, List<Use<L>>> calls = new HashMap<>();

    /**
     * Returns the locks that the thread can reenter for this request for a single lock, with the closest name last.
     *
     * @throws LockLostException if the thread still uses a lost lock that overlaps the request
     */
    public List<L> covering(LockRequest part) {
        List<L> found = new ArrayList<>(1);
        for (L lock : overlapping(part.resource())) {
            LockLoss loss = lock.loss();
            if (loss != null) {
                throw new LockLostException(lock.names().get(0).text(), loss);
            }
            if (lock.covers(part)) {
                found.add(lock);
            }
        }
        return found;
    }

    public Set<L> overlapping(ResourceName name) {
        return index.overlapping(name);
    }

    void enter(Use<L> use) {
        Entry entry = entries.computeIfAbsent(use.lock, lock -> new Entry());
        if (entry.uses.isEmpty()) {
            entry.token = use.lock.token();
            use.lock.names().forEach(name -> index.add(name, use.lock));
        }
        entry.uses.merge(use.mode, 1, Integer::sum);
    }

    /** Ends a use. Returns true if it was the last one, so that the lock must be released. */
    boolean leave(Use<L> use) {
        Entry entry = entry(use.lock);
        entry.uses.merge(use.mode, -1, Integer::sum);
        entry.uses.remove(use.mode, 0);
        if (!entry.uses.isEmpty()) {
            return false;
        }
        entries.remove(use.lock);
        use.lock.names().forEach(name -> index.remove(name, use.lock));
        return true;
    }

    /** Returns the weakest mode that satisfies all uses of the lock. */
    LockMode neededMode(L lock) {
        for (LockMode mode : LockMode.values()) {
            if (entry(lock).uses.keySet().stream().allMatch(mode::covers)) {
                return mode;
            }
        }
        return LockMode.EX;
    }

    /**
     * Returns one token for writes under all these locks. It is at least as great as any token that was returned for
     * one of their names. The next holder's token is still greater, because it is granted later.
     */
    public long token(List<L> locks) {
        List<Entry> related = locks.stream()
                .flatMap(lock -> lock.names().stream())
                .flatMap(name -> overlapping(name).stream())
                .map(this::entry)
                .toList();
        long token = related.stream().mapToLong(entry -> entry.token).max().orElse(0);
        related.forEach(entry -> entry.token = token);
        return token;
    }

    /** Returns the calls of {@code lock()} on this name that await their {@code unlock()}, oldest first. */
    List<Use<L>> calls(Object view, ResourceName name) {
        return calls.getOrDefault(new CallKey(view, name), List.of());
    }

    void addCall(Object view, ResourceName name, Use<L> use) {
        calls.computeIfAbsent(new CallKey(view, name), key -> new ArrayList<>(1))
                .add(use);
    }

    /** Removes the newest call with this mode, or the newest call if none has the mode. */
    Use<L> removeCall(Object view, ResourceName name, LockMode mode) {
        List<Use<L>> open = calls(view, name);
        int position = open.size() - 1;
        while (position >= 0 && open.get(position).mode != mode) {
            position--;
        }
        Use<L> use = open.remove(position < 0 ? open.size() - 1 : position);
        if (open.isEmpty()) {
            calls.remove(new CallKey(view, name));
        }
        return use;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    private Entry entry(L lock) {
        return Objects.requireNonNull(entries.get(lock));
    }
}
