package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.table.Compound;
import org.junit.jupiter.api.Test;

/**
 * {@link ThreadLocksTest} tests the behaviour of {@link LockSelection}. This class checks its copy of a server limit.
 */
class LockSelectionTest {
    @Test
    void starterAndLockTableAgreeOnMaximumNumberOfOwnLocks() {
        assertThat(LockSelection.MAX_BESIDE).isEqualTo(Compound.MAX_BESIDE);
    }
}
