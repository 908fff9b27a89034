package io.flomd.table;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.SessionEnd;
import io.flomd.testing.CompoundTraces;
import io.flomd.testing.LeaseTraces;
import io.flomd.testing.LockInvariants;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import io.flomd.testing.Trace;
import io.flomd.testing.Traces;

/**
 * Runs random traces against a table with very low work limits per command. Whenever a command leaves a waiter that
 * could be granted, the table must report that it has work due. A second table is occasionally restored from a snapshot
 * and must behave identically.
 */
public final class SlicedTraces implements Runnable {
    private static final int TRACES = 600;
    private static final int MAX_TICKS = 10_000;

    private final Occurrences seen = new Occurrences();

    @Override
    public void run() {
        Seeds.check(TRACES, Traces::mixed, this::check);
        Seeds.check(TRACES, LeaseTraces::mixed, this::check);
        Seeds.check(TRACES / 10, Traces::crowded, this::check);
        seen.require(Occurrences.OVERDUE_WORK, Occurrences.LATE_GRANT, LeaseStatus.HELD, SessionEnd.NODE_LOST);
        Seeds.check(TRACES / 4, CompoundTraces::withDeadlocks, CompoundPropertiesTest::checkWithReplica);
    }

    private void check(Trace trace) {
        LockTable table = trace.newTable();
        LockTable replica = trace.newTable();
        LockInvariants invariants = new LockInvariants(trace.limits(), trace.zone());
        int count = 0;
        for (LockCommand command : trace.commands()) {
            if (command.nowMicros() % 3 == 0) {
                byte[] snapshot = WholeTable.snapshot(replica);
                assertArrayEquals(WholeTable.snapshot(table), snapshot, () -> "the restored table before " + command);
                replica = WholeTable.restore(snapshot);
            }
            apply(command, table, replica, invariants);
            if (++count % 9 == 0) {
                int node = count % 2;
                long last = table.lastSessionOf(node) - count % 3;
                apply(new LockCommand.LoseNode(node, last, command.nowMicros()), table, replica, invariants);
            }
            if (count % 5 == 0) {
                catchUp(command.nowMicros(), table, replica, invariants);
            }
        }
        for (LockCommand command : trace.closing()) {
            apply(command, table, replica, invariants);
            catchUp(command.nowMicros(), table, replica, invariants);
        }
        LockInvariants.checkEmpty(WholeTable.view(table));
    }

    private void apply(LockCommand command, LockTable table, LockTable replica, LockInvariants invariants) {
        var effects = seen.apply(table, command);
        invariants.check(command, effects, WholeTable.view(table), name -> DueResources.isDue(table, name));
        assertEquals(effects, replica.apply(command), () -> "effects of the restored table at " + command);
    }

    /**
     * Applies ticks until the table has no overdue work, and then checks that none of the remaining waiters could be
     * granted.
     */
    private void catchUp(long nowMicros, LockTable table, LockTable replica, LockInvariants invariants) {
        for (int ticks = 0; table.hasOverdueWork(); ticks++) {
            if (ticks == MAX_TICKS) {
                throw new AssertionError("there is no end of what is due: " + WholeTable.view(table));
            }
            apply(new LockCommand.Tick(nowMicros, 0, true), table, replica, invariants);
        }
    }
}
