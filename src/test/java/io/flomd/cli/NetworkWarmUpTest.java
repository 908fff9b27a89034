package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

class NetworkWarmUpTest {
    @Test
    void everyClassListedForPreloadingExists() {
        assertThatNoException().isThrownBy(NetworkWarmUp::loadClasses);
    }
}
