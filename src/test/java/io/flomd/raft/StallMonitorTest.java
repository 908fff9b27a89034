package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cluster.LogStatus;
import io.flomd.cluster.ReplicatedStateMachine.Pulse;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class StallMonitorTest {
    @Test
    void anotherNodeTakesOverWhileStateMachineOfLeaderHangs(@TempDir Path root) throws IOException {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            nodes.awaitAll("before");
            String sick = nodes.leader();
            RatisLog log = nodes.log(sick);
            RecordingStateMachine machine = nodes.journal(sick);
            machine.pulses = () -> new Pulse(System.nanoTime(), 1_000_000);

            // The state machine needs its monitor to apply an entry.
            synchronized (machine) {
                log.propose(Utf8.encode("stuck"));
                nodes.await("the resignation", () -> log.status().role() != LogStatus.Role.LEADER);
                nodes.commit("after");
                assertThat(machine.entries()).containsExactly("before");
            }

            assertThat(log.stalls().resignations()).isPositive();
            nodes.awaitAll("before", "stuck", "after");
        }
    }
}
