package io.flomd.cluster;

import static io.flomd.cluster.TestEntries.bar;
import static io.flomd.cluster.TestEntries.commands;
import static io.flomd.cluster.TestEntries.entry;
import static io.flomd.cluster.TestEntries.expire;
import static io.flomd.cluster.TestEntries.locks;
import static io.flomd.cluster.TestEntries.open;
import static io.flomd.cluster.TestEntries.renew;
import static io.flomd.cluster.TestEntries.start;

import io.flomd.fuzz.FuzzHarness;
import java.util.List;

/**
 * Feeds arbitrary bytes to a node, which must either apply them as a log entry or reject them cleanly. If the leader
 * accepts the bytes as a message from another node, applying them must never fail.
 */
class EntryFuzzTest extends FuzzHarness {
    @Override
    protected void check(byte[] input) {
        ClusterState table = new ClusterState((command, effects) -> {});
        table.apply(1, start(1));
        table.apply(1, entry(1, 0, open("a", 1)));
        try {
            table.apply(1, input);
        } catch (IllegalArgumentException refused) {
            // This is the expected failure for an entry that is damaged or comes from a later release.
        }
        try {
            MessageValidator.isUrgent(input);
        } catch (IllegalArgumentException refused) {
            return;
        }
        table.apply(1, entry(1, 1, input));
    }

    @Override
    protected List<byte[]> seeds() {
        byte[] taken = commands(1, 1, 1, locks(1, 1, "r", "/a/b", "n[3]"));
        return List.of(
                start(2),
                entry(1, 5, open("b", 1), taken, renew(1, 1), expire(1, 1), bar("b", "why")),
                open("b", 1),
                open("a", 2),
                renew(1, 1),
                taken);
    }
}
