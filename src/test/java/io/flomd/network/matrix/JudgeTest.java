package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Tests the judge with invented traces, in which the fault strikes at time 0. */
class JudgeTest {
    private static final Promise HANDOVER = new Promise(false, 29_000, 45_000, false);
    private static final Judge SAFE = new Judge(HANDOVER, Moment.HOLDING, 0, 0);
    private static final Judge FENCED = new Judge(new Promise(false, 5_000, 1_000, true), Moment.HOLDING, 0, 0);
    private static final Judge KEEPING = new Judge(Promise.UNAFFECTED, Moment.HOLDING, 0, 0);
    private static final Trace SKIPPED = new Trace(List.of(), false, OptionalInt.of(0));

    private static Trace lostAt(long last) {
        return new Trace(List.of(-1_000L, last), false, OptionalInt.of(99));
    }

    private static Trace completed(Long... steps) {
        return new Trace(List.of(steps), true, OptionalInt.of(0));
    }

    @Test
    void allowsSlackForTimesButNoMore() {
        assertThat(SAFE.queued(lostAt(34_000), completed(50_000L))).isEmpty();
        assertThat(SAFE.queued(lostAt(34_001), completed(50_001L)))
                .containsExactly(Violation.STOPPED_LATE, Violation.RESUMED_LATE);
    }

    @Test
    void reportsOverlapOfOneMillisecond() {
        assertThat(SAFE.queued(lostAt(5_001), completed(5_000L))).containsExactly(Violation.OVERLAP);
    }

    @Test
    void boundsOverlapWhereFencingIsNeeded() {
        assertThat(FENCED.queued(lostAt(5_000), completed(10L))).isEmpty();
        assertThat(FENCED.queued(lostAt(10_001), completed(10L))).containsExactly(Violation.STOPPED_LATE);
    }

    @Test
    void reportsSuccessAfterLoss() {
        Trace cutShort = new Trace(List.of(-1L), false, OptionalInt.of(0));
        assertThat(SAFE.queued(cutShort, completed(10L))).containsExactly(Violation.FALSE_SUCCESS);
        assertThat(FENCED.queued(completed(-1L, 20L), completed(10L))).containsExactly(Violation.FALSE_SUCCESS);
    }

    @Test
    void requiresUnaffectedHolderToSucceedAndHandOver() {
        assertThat(KEEPING.queued(completed(-1L, 60_000L), completed(60_010L))).isEmpty();
        assertThat(KEEPING.queued(lostAt(10), SKIPPED)).containsExactly(Violation.NEVER_RESUMED, Violation.LOST_LOCK);
    }

    @Test
    void excusesLostLeaseWhenRestartIsSlow() {
        Judge judge = new Judge(Promise.UNAFFECTED, Moment.HOLDING, 0, 15_000);
        assertThat(judge.queued(lostAt(14_000), completed(34_000L))).isEmpty();
    }

    @Test
    void acceptsEitherOrderWhenFaultStrikesBeforeGrant() {
        Judge judge = new Judge(HANDOVER, Moment.GRANT, 0, 0);
        assertThat(judge.queued(completed(2_000L, 60_000L), completed(10L))).isEmpty();
        assertThat(judge.queued(completed(2_000L, 60_000L), completed(60_010L))).isEmpty();
    }

    @Test
    void requiresScheduledJobToRunOnceOrFail() {
        assertThat(SAFE.scheduled(completed(-1L), SKIPPED, false)).isEmpty();
        assertThat(SAFE.scheduled(lostAt(10), SKIPPED, false)).isEmpty();
        assertThat(SAFE.scheduled(completed(-1L), completed(10L), true)).isEmpty();
        assertThat(SAFE.scheduled(completed(-1L), completed(10L), false)).containsExactly(Violation.RAN_TWICE);
        assertThat(SAFE.scheduled(SKIPPED, SKIPPED, false)).containsExactly(Violation.SKIPPED_SILENTLY);
    }
}
