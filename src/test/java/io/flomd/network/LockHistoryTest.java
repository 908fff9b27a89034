package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.LockHistory.Hold;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockHistoryTest {
    private static List<String> faults(boolean frozen, Hold... holds) {
        LockHistory history = new LockHistory();
        List.of(holds).forEach(history::add);
        return history.faults((earlier, later) -> frozen);
    }

    @Test
    void findsNoViolationWhenHoldersTakeTurnsAndFencingTokensIncrease() {
        assertThat(faults(false, new Hold("n1", 5, 0, 10), new Hold("n2", 7, 10, 20), new Hold("n1", 8, 25, 30)))
                .isEmpty();
    }

    @Test
    void reportsTwoClientsHoldingLockAtSameTime() {
        assertThat(faults(false, new Hold("n1", 5, 0, 10), new Hold("n2", 7, 9, 20)))
                .singleElement()
                .asString()
                .startsWith("two that hold it");
    }

    @Test
    void historyCheckerReportsEveryGrantOfLockThatAnotherClientStillHolds() {
        assertThat(faults(false, new Hold("n1", 5, 0, 100), new Hold("n2", 7, 110, 120), new Hold("n2", 8, 115, 118)))
                .hasSize(1);
        assertThat(faults(false, new Hold("n1", 5, 0, 100), new Hold("n2", 7, 10, 20), new Hold("n2", 8, 30, 40)))
                .hasSize(2);
    }

    @Test
    void findsNoViolationInOverlappingLockHoldersIfANodeWasFrozen() {
        assertThat(faults(true, new Hold("n1", 5, 0, 10), new Hold("n2", 7, 9, 20)))
                .isEmpty();
    }

    @Test
    void detectsNonIncreasingFencingTokensEvenIfANodeWasFrozen() {
        assertThat(faults(true, new Hold("n1", 5, 0, 10), new Hold("n2", 5, 12, 20)))
                .hasSize(1);
        assertThat(faults(true, new Hold("n1", 5, 0, 10), new Hold("n2", 4, 12, 20)))
                .hasSize(1);
    }
}
