package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cluster.RefusedChangeException;
import io.flomd.testing.MostlyWaits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@MostlyWaits
@Tag("slow")
class MemberClocksTest {
    private static final long DAY = 86_400_000_000L;

    @TempDir
    private Path root;

    @Test
    void refusesLeadershipTransferToNodeWithWrongClock() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null)) {
            nodes.clockErrors.put("n3", DAY);
            nodes.startAll();
            List<String> refusals = new ArrayList<>();
            nodes.await("a refusal", () -> {
                try {
                    nodes.log(nodes.leader()).lead("n3");
                } catch (RefusedChangeException e) {
                    refusals.add(e.getMessage());
                }
                return refusals.stream().anyMatch(why -> why.startsWith("n3 cannot be the leader: its clock is 8"));
            });
            nodes.await("n3 to know", () -> nodes.log("n3").clock().problem() != null);
            assertThat(nodes.log("n3").clock().aheadMicros()).isBetween(DAY - 10_000_000, DAY + 10_000_000);
            assertThat(nodes.journal("n3").leaderships).noneMatch(change -> change.startsWith("true"));
            nodes.commit("after all that");
        }
    }

    @Test
    void leaderTransfersLeadershipWhenItsClockBecomesWrong() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            String leader = nodes.leader();
            nodes.journal(leader).clockErrorMicros = -DAY;
            nodes.await("another leader", () -> !nodes.leader().equals(leader));
            nodes.journal(leader).clockErrorMicros = 0;
            nodes.await("its clock to be right", () -> nodes.log(leader).clock().problem() == null);
        }
    }

    @Test
    void trustsClockOfNodeOnlyIfItAgreesWithMajorityOfNodes() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null)) {
            nodes.clockErrors.put("n3", DAY);
            nodes.startAll();

            nodes.await("a confirmation at n1", () -> nodes.journal("n1").confirmedMicros > 0);
            nodes.await("a comparison at n3", () -> nodes.log("n3").clock().problem() != null);
            assertThat(nodes.journal("n3").confirmedMicros).isZero();
        }
    }

    @Test
    void doesNotMakeNodeWithWrongClockLeaderEvenIfAnotherNodeIsDown() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.lead("n3");
            nodes.stop("n1");
            nodes.stop("n2");
            // Only n3 has this entry, so only n3 can win the next election.
            nodes.log("n3").propose(Utf8.encode("late"));
            nodes.stop("n3");
            nodes.clockErrors.put("n3", DAY);
            nodes.start("n3");
            nodes.start("n2");

            assertThat(nodes.leader()).isEqualTo("n2");
            assertThat(nodes.journal("n3").leaderships).isEmpty();
        }
    }
}
