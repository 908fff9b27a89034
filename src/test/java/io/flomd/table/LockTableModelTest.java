package io.flomd.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.flomd.resource.ResourceType;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockView;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionEnd;
import io.flomd.testing.CompoundTraces;
import io.flomd.testing.LeaseTraces;
import io.flomd.testing.LockInvariants;
import io.flomd.testing.Occurrences;
import io.flomd.testing.ReferenceLockTable;
import io.flomd.testing.Seeds;
import io.flomd.testing.Trace;
import io.flomd.testing.Traces;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** After each command of random traces, the table agrees with the slow reference table, and its invariants hold. */
class LockTableModelTest {
    private static final int MIXED_TRACES = 1_000;
    private static final int TRACES_WITH_LEASES = 250;
    private static final int TRACES_PER_TYPE = 250;
    private static final int CROWDED_TRACES = 100;
    private static final int TRACES_WITH_OPTIONS = 120;
    private static final int COMPOUND_TRACES = 500;
    private static final int TRACES_OF_MANY = 1;
    private static final int TRACES_ANYWHERE = 700;

    private final Occurrences seen = new Occurrences();

    @Test
    void matchesReferenceModelOnRandomCommands() {
        Seeds.check(MIXED_TRACES, Traces::mixed, this::agreesWithReference);
        seen.require(Occurrences.LATE_GRANT);
    }

    /** {@code -Dseeds=100000} runs sixteen million commands. */
    @Test
    void matchesReferenceModelWhenClientsUseLeases() {
        Seeds.check(TRACES_WITH_LEASES, LeaseTraces::mixed, this::agreesWithReference);
        seen.require(LeaseStatus.HELD, LockEffect.Kept.class, SessionEnd.EXPIRED);
    }

    @Test
    void matchesReferenceModelAfterClusterRecovery() {
        Seeds.check(TRACES_WITH_LEASES, LeaseTraces::withRecoveries, this::agreesWithReference);
        seen.require(Occurrences.LEASE_ENDED_BY_RECOVERY);
    }

    @Test
    void matchesReferenceModelWhenKeepTimesDependOnDelivery() {
        Seeds.check(
                TRACES_WITH_LEASES,
                random -> LeaseTraces.withDeliveries(LeaseTraces.withRecoveries(random), random),
                this::agreesWithReference);
        Seeds.check(
                TRACES_WITH_LEASES,
                random -> LeaseTraces.withDeliveries(CompoundTraces.of(random), random),
                this::agreesOnCompoundRequests);
        seen.require(Occurrences.UNCONFIRMED_DELIVERY, LockEffect.Kept.class);
    }

    @Test
    void matchesReferenceModelWhenClientsCrash() {
        Seeds.check(
                TRACES_WITH_LEASES,
                random -> LeaseTraces.withCrashes(LeaseTraces.mixed(random), random),
                this::agreesWithReference);
        Seeds.check(
                TRACES_WITH_LEASES,
                random -> LeaseTraces.withCrashes(CompoundTraces.of(random), random),
                this::agreesOnCompoundRequests);
        seen.require(SessionEnd.CRASHED);
    }

    @Test
    void matchesReferenceModelWhenWaitersDie() {
        Seeds.check(
                TRACES_WITH_LEASES,
                random -> LeaseTraces.withWithdrawals(LeaseTraces.mixed(random), random),
                this::agreesWithReference);
        Seeds.check(
                TRACES_WITH_LEASES,
                random -> LeaseTraces.withWithdrawals(CompoundTraces.of(random), random),
                this::agreesOnCompoundRequests);
        seen.require(Occurrences.WITHDRAWN_WAITER);
    }

    @Test
    void matchesReferenceModelWhenNodesAreLost() {
        Seeds.check(TRACES_PER_TYPE, Traces::mixed, trace -> {
            LockTable table = trace.newTable();
            ReferenceLockTable reference = trace.newReference();
            LockInvariants invariants = new LockInvariants(trace.limits(), trace.zone());
            int count = 0;
            for (LockCommand command : trace.commands()) {
                applyToBoth(command, table, reference, invariants);
                if (++count % 7 == 0) {
                    int node = count % 2;
                    long last = table.lastSessionOf(node) - count % 3;
                    applyToBoth(new LockCommand.LoseNode(node, last, 0), table, reference, invariants);
                }
            }
        });
        seen.require(SessionEnd.NODE_LOST);
    }

    @ParameterizedTest
    @EnumSource(ResourceType.class)
    void matchesReferenceModelForEachResourceType(ResourceType type) {
        Seeds.check(TRACES_PER_TYPE, random -> Traces.of(type, random), this::agreesWithReference);
        seen.require(Occurrences.LATE_GRANT);
    }

    @Test
    void matchesReferenceModelWhenQueuesAreLong() {
        Seeds.check(CROWDED_TRACES, Traces::crowded, this::agreesWithReference);
        seen.require(Occurrences.LATE_GRANT);
    }

    @Test
    void matchesReferenceModelWhenRequestsHaveOptions() {
        Seeds.check(TRACES_WITH_OPTIONS, LeaseTraces::withOptions, trace -> {
            LockTable table = trace.newTable();
            ReferenceLockTable reference = trace.newReference();
            for (LockCommand command : trace.commands()) {
                assertEquals(reference.apply(command), seen.apply(table, command), () -> "effects of " + command);
                assertEquals(reference.view(), WholeTable.view(table), () -> "view after " + command);
            }
            trace.closing().forEach(table::apply);
            assertEquals(0, table.bytes(), "bytes are left");
        });
        seen.require(Occurrences.LATE_GRANT, Refusal.REPLACED);
    }

    @Test
    void matchesReferenceModelOnRandomRequestsThatCombineAllOptions() {
        Seeds.check(COMPOUND_TRACES, CompoundTraces::of, this::agreesOnCompoundRequests);
        seen.require(LockEffect.AllGranted.class, LockEffect.Downgraded.class, Refusal.PARENT_ENDED);
    }

    private void agreesOnCompoundRequests(Trace trace) {
        LockTable table = trace.newTable();
        ReferenceLockTable reference = trace.newReference();
        List<LockCommand> commands = new ArrayList<>(trace.commands());
        commands.addAll(trace.closing());
        for (LockCommand command : commands) {
            List<LockEffect> effects = seen.apply(table, command).stream()
                    .map(LockTableModelTest::withoutExplanation)
                    .toList();
            assertEquals(reference.apply(command), effects, () -> "effects of " + command);
            assertEquals(reference.view(), WholeTable.view(table), () -> "view after " + command);
            assertEquals(reference.nextDeadlineMicros(), table.nextDeadlineMicros(), () -> "deadline after " + command);
            for (LeaseKey key : table.leaseKeys(null, Integer.MAX_VALUE)) {
                assertEquals(reference.lease(key), table.lease(key), () -> "lease after " + command);
            }
        }
    }

    /** Removes the explanation from a refusal, because the reference table does not produce one. */
    private static LockEffect withoutExplanation(LockEffect effect) {
        return effect instanceof LockEffect.Refused refused && refused.refusal() == Refusal.NOT_COVERED
                ? new LockEffect.Refused(
                        refused.session(),
                        refused.request(),
                        refused.resource(),
                        refused.mode(),
                        refused.refusal(),
                        refused.immediate())
                : effect;
    }

    @Test
    void matchesReferenceModelWhenManyDeadlinesAreDue() {
        Seeds.check(TRACES_OF_MANY, Traces::many, this::agreesWithReference);
        seen.require(Occurrences.OVERDUE_WORK);
    }

    @Test
    void tableMatchesReferenceModelWhenOneClientAddressUsesTooManyResources() {
        Seeds.check(TRACES_PER_TYPE, Traces::ofSources, this::agreesWithReference);
        seen.require(Refusal.TOO_MANY_RESOURCES_OF_SOURCE);
    }

    /** {@code -Dseeds=45000} runs two million commands. */
    @Test
    void matchesReferenceModelInRandomTimeZones() {
        AtomicLong commands = new AtomicLong();
        Set<ZoneId> zones = new HashSet<>();
        Seeds.check(TRACES_ANYWHERE, Traces::anywhere, trace -> {
            zones.add(trace.zone());
            commands.addAndGet(trace.size());
            agreesWithReference(trace);
        });
        System.out.printf(
                "model: %,d commands in %d time zones by Java %s%n", commands.get(), zones.size(), Runtime.version());
        seen.require(Occurrences.LATE_GRANT);
    }

    private void agreesWithReference(Trace trace) {
        LockTable table = trace.newTable();
        ReferenceLockTable reference = trace.newReference();
        LockInvariants invariants = new LockInvariants(trace.limits(), trace.zone());
        for (LockCommand command : trace.commands()) {
            applyToBoth(command, table, reference, invariants);
        }
        for (LockCommand command : trace.closing()) {
            applyToBoth(command, table, reference, invariants);
        }
        LockInvariants.checkEmpty(WholeTable.view(table));
        assertEquals(0, table.bytes(), "bytes are left");
        assertEquals(Long.MAX_VALUE, table.nextDeadlineMicros(), "a deadline is left");
    }

    private void applyToBoth(
            LockCommand command, LockTable table, ReferenceLockTable reference, LockInvariants invariants) {
        List<LockEffect> expected = reference.apply(command);
        List<LockEffect> effects = seen.apply(table, command);
        LockView view = WholeTable.view(table);
        assertEquals(expected, effects, () -> "effects of " + command);
        assertEquals(reference.view(), view, () -> "view after " + command);
        assertEquals(reference.nextDeadlineMicros(), table.nextDeadlineMicros(), () -> "deadline after " + command);
        assertEquals(
                reference.nextLeaseDeadlineMicros(),
                table.nextLeaseDeadlineMicros(),
                () -> "deadline of leases after " + command);
        if (command instanceof LeaseCommand given) {
            assertEquals(reference.lease(given.key()), table.lease(given.key()), () -> "lease after " + command);
        }
        invariants.check(command, effects, view, name -> DueResources.isDue(table, name));
    }
}
