package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "flom: the lock on resource '/job' is lost: the server closed the connection",
                "LockLostException: lock on resource '/job' was lost: the server closed the connection",
                "LockLostError: the lock '/job' was lost: its lease has expired",
                "LockLostError: the lock \"/job\" was lost: its lease has expired"
            })
    void recognizesLossInOutputOfEveryClient(String output) {
        assertThat(Job.reportsLoss(output)).isTrue();
    }

    @Test
    void doesNotTakeFailedWaitForLoss() {
        assertThat(Job.reportsLoss("cannot lock '/job': the connection was lost: reset by peer"))
                .isFalse();
    }
}
