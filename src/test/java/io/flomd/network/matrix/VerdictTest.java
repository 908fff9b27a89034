package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that an expected failure hides nothing else, and does not outlive its defect. */
class VerdictTest {
    private static final Finding KILLED = new Finding(Client.FLOM, Violation.LOST_LOCK);
    private static final Map<Finding, KnownDefect> EXPECTED = Map.of(KILLED, KnownDefect.STOP_ENDS_CONNECTIONS);

    @Test
    void coversOnlyNamedViolationOfNamedClient() {
        assertThat(new Verdict(Set.of(KILLED), EXPECTED).isAsExpected()).isTrue();

        Finding otherClient = new Finding(Client.PYTHON, Violation.LOST_LOCK);
        Finding overlap = new Finding(Client.FLOM, Violation.OVERLAP);
        Verdict verdict = new Verdict(Set.of(KILLED, otherClient, overlap), EXPECTED);
        assertThat(verdict.unexpected()).containsExactlyInAnyOrder(otherClient, overlap);
        assertThat(verdict.isAsExpected()).isFalse();
    }

    @Test
    void failsWhenExpectedFailureNoLongerOccurs() {
        Verdict verdict = new Verdict(Set.of(), EXPECTED);
        assertThat(verdict.missing()).containsExactly(KILLED);
        assertThat(verdict.isAsExpected()).isFalse();
    }

    @Test
    void noKnownDefectCoversViolationOfSafety() {
        assertThat(KnownDefect.values())
                .extracting(defect -> defect.violation)
                .doesNotContain(
                        Violation.OVERLAP,
                        Violation.STOPPED_LATE,
                        Violation.FALSE_SUCCESS,
                        Violation.RAN_TWICE,
                        Violation.SKIPPED_SILENTLY);
    }

    @Test
    void everyKnownDefectHasCell() {
        assertThat(Cell.all().stream().flatMap(cell -> KnownDefect.expectedIn(cell).values().stream()))
                .contains(KnownDefect.values());
    }
}
