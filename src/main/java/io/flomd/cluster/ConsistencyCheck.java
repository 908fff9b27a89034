package io.flomd.cluster;

import io.flomd.table.LockTable;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Detects a node whose lock table has diverged. The leader periodically writes a check entry. Every node computes a
 * digest of its table as of that entry and publishes it through the log. A node whose digest differs from that of a
 * majority must stop. Not thread-safe.
 */
final class ConsistencyCheck {
    private final String node;
    /** The number of the current check, or 0 before the first one. */
    private long number;
    /**
     * The fingerprint of the live lock table at the log entry that started the current check. It is combined with the
     * digest that is computed from the {@link SnapshotReplica}.
     */
    private long fingerprint;

    private boolean hasFingerprint;
    private final Map<String, Long> digests = new TreeMap<>();
    /** The number of distinct digests in the last complete check, or 0 before the first one. */
    private int tables;

    ConsistencyCheck(String node) {
        this.node = node;
    }

    void begin(long next) {
        number = next;
        hasFingerprint = false;
        digests.clear();
    }

    /**
     * Called when an entry was applied.
     *
     * @return whether the entry began a check
     */
    boolean onApplied(LockTable table) {
        if (number == 0 || hasFingerprint) {
            return false;
        }
        fingerprint = table.fingerprint();
        hasFingerprint = true;
        return true;
    }

    /**
     * Combines the digest of the snapshot replica with the fingerprint of the live table, so that the check covers
     * both.
     */
    long digestOf(long secondTable) {
        return secondTable ^ fingerprint;
    }

    /**
     * Records a node's digest.
     *
     * @param members the ids of the current members; digests of other nodes are ignored
     * @return the reason to stop this node if a majority agrees on a digest that differs from this node's, and null
     *     otherwise
     */
    @Nullable
    String add(String from, long check, long digest, Set<String> members) {
        if (check != number || !members.contains(from)) {
            return null;
        }
        digests.put(from, digest);
        if (digests.keySet().containsAll(members)) {
            tables = new HashSet<>(digests.values()).size();
        }
        Long own = digests.get(node);
        for (Long one : digests.values()) {
            Set<String> equal = new HashSet<>(digests.keySet());
            equal.removeIf(name -> !one.equals(digests.get(name)));
            if (own != null && !own.equals(one) && equal.size() > members.size() / 2) {
                return "its lock table differs from that of " + String.join(", ", new TreeSet<>(equal));
            }
        }
        return null;
    }

    int tables() {
        return tables;
    }
}
