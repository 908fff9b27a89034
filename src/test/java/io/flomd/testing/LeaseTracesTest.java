package io.flomd.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionEnd;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks that the random lease traces produce every kind of reply, so that the tests that use them are meaningful. */
class LeaseTracesTest {
    private static final int TRACES = 300;

    private final Set<LeaseStatus> standings = EnumSet.noneOf(LeaseStatus.class);
    private final Set<Refusal> refusals = EnumSet.noneOf(Refusal.class);
    private final Set<SessionEnd> ends = EnumSet.noneOf(SessionEnd.class);
    private final Set<Class<?>> news = new HashSet<>();

    @Test
    void generatedCommandsExerciseEveryStageOfLeaseLifecycle() {
        for (int seed = 0; seed < TRACES; seed++) {
            Trace trace = LeaseTraces.mixed(new Random(seed));
            ReferenceLockTable table = trace.newReference();
            for (LockCommand command : trace.commands()) {
                table.apply(command).forEach(this::note);
            }
        }
        // Child locks are covered by other traces.
        assertThat(standings)
                .isEqualTo(EnumSet.complementOf(EnumSet.of(LeaseStatus.UNKNOWN, LeaseStatus.PARENT_ENDED)));
        assertThat(refusals)
                .contains(
                        Refusal.TIMED_OUT, Refusal.REVOKED, Refusal.TOO_MANY_LEASES, Refusal.TOO_MANY_LEASES_OF_SOURCE)
                .doesNotContain(Refusal.WAITS_FOR_ITSELF);
        assertThat(ends)
                .containsExactlyInAnyOrder(
                        SessionEnd.CLOSED,
                        SessionEnd.REVOKED,
                        SessionEnd.RETIRED,
                        SessionEnd.EXPIRED,
                        SessionEnd.KEPT_LONG_ENOUGH);
        assertThat(news).contains(LockEffect.Expired.class, LockEffect.Kept.class, LockEffect.Revoked.class);
    }

    private void note(LockEffect effect) {
        if (effect.session() == null
                || !(effect.session().isLease() || effect.session().isKept())) {
            return;
        }
        news.add(effect.getClass());
        if (effect instanceof LockEffect.LeaseReply stands) {
            standings.add(stands.status());
            if (stands.refusal() != null) {
                refusals.add(stands.refusal());
            }
        } else if (effect instanceof LockEffect.SessionEnded ended) {
            ends.add(ended.end());
        }
    }
}
