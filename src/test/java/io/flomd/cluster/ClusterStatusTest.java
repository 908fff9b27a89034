package io.flomd.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterStatusTest {
    @ParameterizedTest
    @CsvSource({"n1, true, n1 n2 n3, 1", "n1, false, n1 n2 n3, 0", "n1, true, n1 n2, 0", ", true, n1 n2 n3, 0"})
    void nodeMayBeStoppedOnlyWhileAllOthersRespondAndServe(
            String leader, boolean thirdAnswers, String serving, int spare) {
        List<LogStatus.Member> members = List.of(
                new LogStatus.Member("n1", "", true, null, 0L),
                new LogStatus.Member("n2", "", true, true, 0L),
                new LogStatus.Member("n3", "", true, thirdAnswers, 0L));
        ClusterStatus status = new ClusterStatus(
                null, 1, false, 0, 0, Set.of(serving.split(" ", -1)), new ClusterStatus.Levels(5, Map.of()), 1);
        assertThat(status.spareNodes(new LogStatus(LogStatus.Role.FOLLOWER, 1, leader, 0, 0, members)))
                .isEqualTo(spare);
    }
}
