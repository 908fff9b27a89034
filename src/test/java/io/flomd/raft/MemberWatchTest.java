package io.flomd.raft;

import io.flomd.cluster.LogStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class MemberWatchTest {
    @Test
    void followerLogsAndShowsWhichMembersRespond(@TempDir Path root, CapturedOutput output) throws IOException {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.lead("n1");
            awaitAnswers(nodes, true, null, true);
            nodes.stop("n3");
            awaitAnswers(nodes, true, null, false);
            awaitLogged(nodes, output, "member n3 is not responding");
            awaitLogged(nodes, output, "2 of 3 members remain, so do not stop another node");
            nodes.stop("n1");
            awaitAnswers(nodes, false, null, false);
            awaitLogged(nodes, output, "1 of 3 members remain, which is no majority");
            nodes.start("n3");
            awaitAnswers(nodes, false, null, true);
        }
    }

    /** The status can be ahead of the log, because a node that becomes the leader takes its status from Raft. */
    private static void awaitLogged(TestNodes nodes, CapturedOutput output, String message) {
        nodes.await("the message '" + message + "'", () -> output.getAll().contains(message));
    }

    private static void awaitAnswers(TestNodes nodes, Boolean... expected) {
        nodes.await(
                "n2 to see " + Arrays.toString(expected),
                () -> nodes.log("n2").status().members().stream()
                        .map(LogStatus.Member::answers)
                        .toList()
                        .equals(Arrays.asList(expected)));
    }
}
