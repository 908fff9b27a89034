package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.table.model.Compound;
import org.junit.jupiter.api.Test;

/**
 * Checks that the copy of a server limit in {@link LockSelection} matches the server's value. The behaviour of that
 * class is tested in {@link ThreadLocksTest}.
 */
class LockSelectionTest {
    @Test
    void starterAndServerAgreeOnHowManyHeldLocksARequestMayList() {
        assertThat(LockSelection.MAX_BESIDE).isEqualTo(Compound.MAX_BESIDE);
    }
}
