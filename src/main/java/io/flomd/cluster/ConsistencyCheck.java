package io.flomd.cluster;

import io.flomd.table.LockTable;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares the lock tables of all nodes. At some entries every node sends a digest of its table to the others, which
 * reveals a node with a different table. Not thread-safe.
 */
final class ConsistencyCheck {
    private final String node;
    /** 0 before the first check. */
    private long number;
    /** Fingerprint of the first table. Digests are made of {@link SnapshotReplica}, the second one. */
    private long fingerprint;

    private boolean hasFingerprint;
    private final Map<String, Long> digests = new TreeMap<>();
    /** Number of different tables in the last complete check; 0 before the first. */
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

    /** Returns a digest for both tables of this node. */
    long digestOf(long secondTable) {
        return secondTable ^ fingerprint;
    }

    /**
     * Adds the digest of a node's table.
     *
     * @param members nodes whose tables count
     * @return why this node must stop, because most members have another table; null if it may continue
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
                return "its lock table is another one than that of " + String.join(", ", new TreeSet<>(equal));
            }
        }
        return null;
    }

    int tables() {
        return tables;
    }
}
