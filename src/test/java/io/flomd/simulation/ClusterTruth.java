package io.flomd.simulation;

import io.flomd.cluster.TableReplica;
import io.flomd.simulation.RaftDisk.Entry;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionEnd;
import io.flomd.table.model.SessionId;
import io.flomd.testing.LockInvariants;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The simulation's oracle: a lock table that applies each entry at the moment it is committed, before any node can know
 * that. Clients are identified by their peer addresses.
 */
final class ClusterTruth {
    /** The number of log entries between two comparisons of the nodes' tables with this table. */
    private static final int COMPARED = 64;

    private final Consumer<String> onLost;
    private final LockInvariants invariants;
    private final TableReplica table = new TableReplica(this::onApplied);
    private final List<Entry> entries = new ArrayList<>();
    private final Map<Long, Long> checksums = new HashMap<>();
    private final Map<SessionId, String> peers = new HashMap<>();
    private final Map<String, Integer> held = new HashMap<>();
    private final Set<SessionId> sessions = new HashSet<>();
    private final Set<String> lost = new HashSet<>();

    /** @param onLost called for each client whose node is lost, and again when its locks are freed */
    ClusterTruth(LockLimits limits, Consumer<String> onLost) {
        this.invariants = new LockInvariants(limits, ZoneOffset.UTC);
        this.onLost = onLost;
    }

    void onCommitted(long index, long term, byte[] entry) {
        if (index <= entries.size()) {
            if (!Arrays.equals(entries.get((int) index - 1).bytes(), entry)) {
                throw new AssertionError("the played log has two entries " + index);
            }
            return;
        }
        if (index != entries.size() + 1) {
            throw new AssertionError("the played log leaves out entry " + entries.size());
        }
        entries.add(new Entry(term, entry));
        if (entry.length > 0) {
            table.apply(term, entry);
        }
        if (isCompared(index)) {
            checksums.put(index, table.checksum());
        }
    }

    /** Whether the tables are compared when this entry is applied. */
    static boolean isCompared(long index) {
        return index % COMPARED == 0;
    }

    /** @throws AssertionError if a node's checksum after that entry differs from this table's */
    void compare(long index, long checksum) {
        Long expected = checksums.get(index);
        if (expected == null || expected != checksum) {
            throw new AssertionError("a node has another table after entry " + index);
        }
    }

    private void onApplied(LockCommand command, List<LockEffect> effects) {
        if (command instanceof LockCommand.OpenSession open) {
            peers.put(open.session(), open.info().peerAddress());
            sessions.add(open.session());
        } else if (command instanceof LeaseCommand.Open open) {
            peers.put(open.key().session(), LeasedClient.peer(open.key()));
        } else if (command instanceof LockCommand.LoseSessions gone) {
            // The grace period is for the clients. The node must have cut them off before it begins.
            sessions.stream()
                    .filter(id -> id.nodeId() == gone.nodeId() && id.counter() >= gone.firstCounter())
                    .map(peers::get)
                    .forEach(this::lose);
        }
        invariants.check(command, effects, table.view(), resource -> table.isBehind());
        for (LockEffect any : effects) {
            LockEffect effect = any instanceof LockEffect.OfPart part ? part.effect() : any;
            if (effect instanceof LockEffect.SessionEnded) {
                sessions.remove(effect.session());
            }
            if (effect instanceof LockEffect.Granted granted) {
                held.merge(key(granted.session(), granted.resource().text()), 1, Integer::sum);
            } else if (effect instanceof LockEffect.Released released) {
                held.merge(key(released.session(), released.resource().text()), -1, Integer::sum);
            } else if (effect instanceof LockEffect.SessionEnded ended && ended.end() == SessionEnd.NODE_LOST) {
                lose(peers.get(ended.session()));
            }
        }
    }

    private void lose(String peer) {
        lost.add(peer);
        onLost.accept(peer);
    }

    private String key(SessionId session, String name) {
        return peers.get(session) + " " + name;
    }

    boolean holds(String peer, String name) {
        return held.getOrDefault(peer + " " + name, 0) > 0;
    }

    /** Whether the cluster has declared the client's node lost. */
    boolean isLost(String peer) {
        return lost.contains(peer);
    }

    /** The time of the lock table. */
    long nowMicros() {
        return table.nowMicros();
    }
}
