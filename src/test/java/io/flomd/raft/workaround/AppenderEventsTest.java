package io.flomd.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.raft.workaround.ImmediateCommitAppender.Events;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class AppenderEventsTest {

    @Test
    @Timeout(value = 1, unit = TimeUnit.MINUTES)
    void awaitReturnsImmediatelyWhenEventWasSignaledEarlier() throws Exception {
        Events events = new Events("test");
        events.signal();
        events.signal();
        assertThat(events.await(1, TimeUnit.HOURS)).isTrue();
        assertThat(events.await(0, TimeUnit.MILLISECONDS)).as("both were one").isFalse();
        events.signal();
        events.await();
    }
}
