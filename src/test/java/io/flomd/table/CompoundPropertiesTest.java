package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockView;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionId;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.CompoundInvariants;
import io.flomd.testing.CompoundTraces;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import io.flomd.testing.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks general properties of the table on random traces that use all request options. These tests do not use the
 * reference table.
 */
@Tag("slow")
class CompoundPropertiesTest {
    private static final int TRACES = 300;

    private final Occurrences seen = new Occurrences();

    @Test
    void keepsTableConsistentUnderRandomRequestsThatUseAllOptions() {
        Seeds.check(TRACES, CompoundTraces::withDeadlocks, CompoundPropertiesTest::checkWithReplica);
    }

    @Test
    void keepsTableConsistentWhenTableLevelIsRaisedDuringRandomWorkload() {
        Seeds.check(TRACES / 3, CompoundTraces::withDeadlocks, trace -> {
            List<LockCommand> steps = new ArrayList<>(trace.steps());
            steps.add(steps.size() / 2, new LockCommand.RaiseLevel(4, 0));
            LockTable table = new LockTable(3, trace.limits(), TableZone.UTC, trace.firstToken());
            checkWithReplica(new Trace(trace.limits(), trace.zone(), trace.firstToken(), steps), table);
            seen.noteIf(table.level() == 4, "an upgrade");
        });
        seen.require("an upgrade");
    }

    @Test
    void grantsNothingToSessionsOfLostNode() {
        Seeds.check(TRACES / 3, CompoundTraces::withDeadlocks, trace -> {
            List<LockCommand> steps = new ArrayList<>(trace.steps());
            for (int node = 0; node < 2; node++) {
                steps.add(steps.size() * (node + 2) / 4, new LockCommand.LoseSessions(node, 0, Long.MAX_VALUE, 0));
            }
            Trace withLosses = new Trace(trace.limits(), trace.zone(), trace.firstToken(), steps);
            checkWithReplica(withLosses);
            LockTable table = withLosses.newTable();
            for (LockCommand command : withLosses.commands()) {
                List<LockEffect> effects = table.apply(command);
                if (command instanceof LockCommand.LoseSessions lost) {
                    seen.noteIf(effects.stream().anyMatch(LockEffect.WaitEnded.class::isInstance), "a lost waiter");
                    assertThat(waiters(table))
                            .noneMatch(waiter -> waiter.session().nodeId() == lost.nodeId());
                    assertThat(effects)
                            .filteredOn(effect ->
                                    effect instanceof LockEffect.Granted || effect instanceof LockEffect.AllGranted)
                            .noneMatch(grant -> grant.session().nodeId() == lost.nodeId());
                }
            }
        });
        seen.require("a lost waiter");
    }

    /** The other tests would prove little if their traces never reached these cases. */
    @Test
    void randomCommandsCoverRareCasesSuchAsDeadlockAndFullLockTable() {
        Set<String> cases = new TreeSet<>();
        for (int seed = 0; seed < TRACES; seed++) {
            Trace trace = CompoundTraces.withDeadlocks(new Random(7_919L * seed));
            LockTable table = trace.newTable();
            trace.commands().forEach(command -> table.apply(command).forEach(effect -> cases.add(caseOf(effect))));
        }

        assertThat(cases)
                .contains(
                        "DEADLOCK",
                        "REPLACED",
                        "PARENT_ENDED",
                        "WAITS_FOR_ITSELF",
                        "TABLE_FULL",
                        "TIMED_OUT",
                        "RETIRED")
                .contains("lost REVOKED", "lost PARENT_ENDED", "part WaitEnded", "part Expired")
                .contains("Downgraded", "AwaitsCreation", "kept for children", "kept child on its own name");
    }

    private static String caseOf(LockEffect effect) {
        if (effect instanceof LockEffect.Refused refused) {
            return refused.refusal().name();
        } else if (effect instanceof LockEffect.Lost lost) {
            return "lost " + lost.loss();
        } else if (effect instanceof LockEffect.OfPart part) {
            return "part " + part.effect().getClass().getSimpleName();
        } else if (effect instanceof LockEffect.Kept kept && kept.leftMicros() == 0) {
            return "kept for children";
        } else if (effect instanceof LockEffect.Granted granted
                && granted.session().isKept()) {
            return "kept child on its own name";
        }
        return effect.getClass().getSimpleName();
    }

    /**
     * Applies the trace to a table and to a replica, and compares them after each command. Before every third command,
     * the replica is restored from a snapshot.
     */
    static void checkWithReplica(Trace trace) {
        checkWithReplica(trace, trace.newTable());
    }

    private static void checkWithReplica(Trace trace, LockTable table) {
        LockTable replica = table;
        CompoundInvariants invariants = new CompoundInvariants();
        List<LockCommand> commands = new ArrayList<>(trace.commands());
        commands.addAll(trace.closing());
        for (int i = 0; i < commands.size(); i++) {
            LockCommand command = commands.get(i);
            replica = i % 3 == 0 ? WholeTable.restore(WholeTable.snapshot(table)) : replica;
            List<LockEffect> effects = table.apply(command);
            invariants.check(command, effects, WholeTable.view(table), table.hasOverdueWork());
            assertEquals(effects, replica.apply(command), () -> "effects of " + command);
            assertEquals(table.fingerprint(), replica.fingerprint(), () -> "fingerprint after " + command);
            assertArrayEquals(
                    WholeTable.snapshot(table), WholeTable.snapshot(replica), () -> "snapshot after " + command);
        }
        // Advance one day at a time, because each parent or child lock that is kept after its release can take another
        // day to expire.
        for (int day = 1; day < 1_000 && (table.bytes() > 0 || table.hasOverdueWork()); day++) {
            long micros = 86_400_000_000L;
            table.apply(new LockCommand.Tick(table.nowMicros() + micros, table.state.monotonicMicros + micros, true));
        }
        assertTrue(table.isIdle(), () -> "the table is not empty: " + WholeTable.view(table));
        assertEquals(0, table.bytes(), "bytes are left");
    }

    /**
     * Checks that a refused request would have stayed blocked even if all tasks that are not waiting had released their
     * locks.
     */
    @Test
    void neverReportsFalseDeadlock() {
        Seeds.check(TRACES, CompoundTraces::withDeadlocks, trace -> {
            LockTable table = trace.newTable();
            CompoundInvariants invariants = new CompoundInvariants();
            for (LockCommand command : trace.commands()) {
                byte[] before = command instanceof LockCommand.EndDeadlock ? WholeTable.snapshot(table) : new byte[0];
                List<LockEffect> effects = table.apply(command);
                for (LockEffect effect : effects) {
                    if (effect instanceof LockEffect.Refused refused && refused.refusal() == Refusal.DEADLOCK) {
                        seen.note(Refusal.DEADLOCK);
                        assertStuck(WholeTable.restore(before), refused, invariants);
                    }
                }
                invariants.check(command, effects, WholeTable.view(table), table.hasOverdueWork());
            }
        });
        seen.require(Refusal.DEADLOCK);
    }

    private static void assertStuck(LockTable table, LockEffect.Refused victim, CompoundInvariants invariants) {
        List<String> waitingTasks = waiters(table).stream()
                .map(waiter -> invariants.taskOf(waiter.session(), waiter.request()) + ":")
                .toList();
        for (LockView.Holder holder : holders(table)) {
            String task = invariants.taskOf(holder.session(), holder.request());
            boolean isStuck = task != null && waitingTasks.stream().anyMatch(waiting -> waiting.startsWith(task + ":"));
            // Skip locks that have children: revoking a parent also revokes its child locks, which may belong to tasks
            // that are waiting.
            if (invariants.isGranted(holder) && !isStuck && table.families.childrenOf(holder.token()) == 0) {
                assertThat(table.apply(revoke(holder)))
                        .noneMatch(effect -> isGrantOf(effect, victim.session(), victim.request()));
            }
        }
    }

    private static boolean isGrantOf(LockEffect effect, SessionId session, long request) {
        return session.equals(effect.session())
                && ((effect instanceof LockEffect.Granted one && one.request() == request)
                        || (effect instanceof LockEffect.AllGranted all && all.request() == request));
    }

    /**
     * Clients cannot release provisional locks, so requests that hold provisional locks must never block each other
     * permanently.
     */
    @Test
    void noRequestWaitsForever() {
        Seeds.check(TRACES, CompoundTraces::withDeadlocks, trace -> {
            LockTable table = trace.newTable();
            CompoundInvariants invariants = new CompoundInvariants();
            Consumer<LockCommand> apply = command ->
                    invariants.check(command, table.apply(command), WholeTable.view(table), table.hasOverdueWork());
            trace.commands().forEach(apply);
            seen.noteIf(!waiters(table).isEmpty(), "a waiter at the end of a trace");
            for (int round = 0; round < 200 && !waiters(table).isEmpty(); round++) {
                holders(table).stream().filter(invariants::isGranted).forEach(holder -> apply.accept(revoke(holder)));
                for (LockView.Waiter waiter : WholeTable.view(table).awaitingCreation()) {
                    apply.accept(
                            new LockCommand.RevokeLock(waiter.session(), waiter.name(), waiter.request(), 0, "end"));
                }
                for (LockView.Waiter waiter : waiters(table)) {
                    apply.accept(new LockCommand.EndDeadlock(waiter.session(), waiter.name(), waiter.request(), 0));
                }
                apply.accept(new LockCommand.Tick(table.nowMicros() + 1_000_000));
            }
            assertThat(waiters(table)).isEmpty();
        });
        seen.require("a waiter at the end of a trace");
    }

    private static LockCommand revoke(LockView.Holder holder) {
        return new LockCommand.RevokeLock(holder.session(), holder.name(), holder.request(), 0, "end");
    }

    private static List<LockView.Holder> holders(LockTable table) {
        return WholeTable.view(table).resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .toList();
    }

    private static List<LockView.Waiter> waiters(LockTable table) {
        return WholeTable.view(table).resources().stream()
                .flatMap(resource -> resource.waiters().stream())
                .toList();
    }
}
