package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.LeaseTraces;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import io.flomd.testing.Trace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Checks that when the commands of a lease are duplicated, delayed or reordered, no request is granted twice and no
 * released lock is held again.
 */
class LeaseOrderTest {
    private static final int TRACES = 1_000;
    private static final LeaseKey ANNA = new LeaseKey(1L << 5, 1);
    private static final SessionInfo CLIENT = new SessionInfo("http", "192.0.2.1:4711", null, 0);
    private static final LockLimits LIMITS = LockLimits.INITIAL.with(TableLimit.LEASES, 100);

    private final Occurrences seen = new Occurrences();

    /** Commands that a client may send for one lease. */
    private static List<LockCommand> conversation() {
        return List.of(
                new LeaseCommand.Open(ANNA, 0, CLIENT, 30_000_000),
                acquire(1, "a"),
                acquire(2, "a"),
                new LeaseCommand.Renew(ANNA, 0),
                release(1),
                acquire(3, "b"),
                release(2),
                release(3),
                new LeaseCommand.End(ANNA, 0));
    }

    @Test
    void repeatingLastLeaseCommandLeavesLockTableUnchanged() {
        LockTable table = new LockTable(LIMITS, TableZone.UTC, 1);
        for (LockCommand command : conversation()) {
            List<LockEffect> first = table.apply(command);
            byte[] before = WholeTable.snapshot(table);
            List<LockEffect> again = table.apply(command);
            assertThat(again).as(command.toString()).singleElement().isInstanceOf(LockEffect.LeaseReply.class);
            if (!(command instanceof LeaseCommand.Open)) {
                assertThat(again.get(0)).isEqualTo(first.get(first.size() - 1));
            }
            assertThat(WholeTable.snapshot(table)).as(command.toString()).isEqualTo(before);
        }
    }

    /** Repeats each command after each later one. */
    @Test
    void grantsNoExtraLockWhenDuplicateCommandArrivesLate() {
        List<LockCommand> commands = conversation();
        List<String> expected = otherEffects(new LockTable(LIMITS, TableZone.UTC, 1), commands);
        for (int repeated = 0; repeated < commands.size(); repeated++) {
            for (int behind = repeated; behind < commands.size(); behind++) {
                List<LockCommand> order = new ArrayList<>(commands);
                order.add(behind + 1, commands.get(repeated));
                LockTable table = new LockTable(LIMITS, TableZone.UTC, 1);
                assertThat(otherEffects(table, order)).as("%s", order).isEqualTo(expected);
                assertThat(table.sessions.all()).isEmpty();
            }
        }
    }

    /**
     * Whatever the order of the commands, all locks must be free after the last one, and no request may be granted
     * twice.
     */
    @Test
    void leavesNoLockHeldWhenLeaseCommandsArriveShuffledAndDuplicated() {
        Seeds.checkEach(2_000, random -> {
            List<LockCommand> order = new ArrayList<>(conversation());
            order.addAll(conversation());
            Collections.shuffle(order, random);
            order.add(0, conversation().get(0));
            LockTable table = new LockTable(LIMITS, TableZone.UTC, 1);
            requireOneGrantForEachRequest(table, order);
            assertThat(table.sessions.all()).isEmpty();
        });
        seen.require(LeaseStatus.HELD);
    }

    /** Repeats commands of random clients at any time. */
    @Test
    void neverGrantsRequestTwiceWhenCommandsAreDuplicated() {
        Seeds.check(TRACES, LeaseTraces::mixed, trace -> {
            LockTable table = trace.newTable();
            requireOneGrantForEachRequest(table, doubled(trace));
        });
        seen.require(LeaseStatus.HELD, Occurrences.LATE_GRANT);
    }

    private static List<LockCommand> doubled(Trace trace) {
        Random random = new Random(trace.size());
        List<LockCommand> commands = new ArrayList<>();
        List<LockCommand> late = new ArrayList<>();
        for (LockCommand command : trace.commands()) {
            commands.add(command);
            if (command instanceof LeaseCommand) {
                late.add(command);
            }
            while (!late.isEmpty() && random.nextInt(3) > 0) {
                commands.add(late.remove(random.nextInt(late.size())));
            }
        }
        commands.addAll(late);
        return commands;
    }

    private void requireOneGrantForEachRequest(LockTable table, List<LockCommand> commands) {
        Map<SessionId, Set<Long>> granted = new HashMap<>();
        for (LockCommand command : commands) {
            for (LockEffect effect : seen.apply(table, command)) {
                if (effect instanceof LockEffect.Granted grant
                        && grant.session().isLease()) {
                    assertThat(granted.computeIfAbsent(grant.session(), none -> new HashSet<>())
                                    .add(grant.request()))
                            .as("first %s", grant)
                            .isTrue();
                } else if (effect instanceof LockEffect.LeaseReply stands && stands.status() == LeaseStatus.OPENED) {
                    // A lease that is opened anew may reuse request numbers. This happens only after the table has
                    // forgotten the ended lease, which it does after an hour or when it remembers too many.
                    granted.remove(stands.session());
                }
            }
        }
    }

    /** Returns all effects except replies. */
    private static List<String> otherEffects(LockTable table, List<LockCommand> commands) {
        List<String> otherEffects = new ArrayList<>();
        for (LockCommand command : commands) {
            for (LockEffect effect : table.apply(command)) {
                if (!(effect instanceof LockEffect.LeaseReply)) {
                    otherEffects.add(EffectText.of(effect));
                }
            }
        }
        return otherEffects;
    }

    /** Commands for connection sessions and for nodes must not apply to the session of a lease. */
    @Test
    void ignoresCommandsMeantForConnectionsOrNodesWhenTheyTargetALease() {
        LockTable table = new LockTable(LIMITS, TableZone.UTC, 1);
        conversation().subList(0, 2).forEach(table::apply);
        byte[] before = WholeTable.snapshot(table);
        SessionId lease = ANNA.session();
        SessionId other = new SessionId(lease.nodeId(), lease.counter() + 1);
        for (LockCommand command : List.of(
                new LockCommand.CloseSession(lease, 1, 9),
                new LockCommand.Release(lease, 1, 9, ResourceName.of("a"), false),
                new LockCommand.OpenSession(other, 9, CLIENT),
                new LockCommand.LoseNode(lease.nodeId(), Long.MAX_VALUE, 9))) {
            assertThat(table.apply(command)).as(command.toString()).isEmpty();
            assertThat(WholeTable.snapshot(table)).as(command.toString()).isEqualTo(before);
        }
    }

    private static LockCommand acquire(long number, String name) {
        AcquireRequest request = new AcquireRequest(ResourceName.of(name), LockMode.EX, 1, true, true, 0);
        return new LeaseCommand.Acquire(ANNA, number, 0, request, LockTimes.NONE);
    }

    private static LockCommand release(long number) {
        return new LeaseCommand.Release(ANNA, number, 0, false);
    }
}
