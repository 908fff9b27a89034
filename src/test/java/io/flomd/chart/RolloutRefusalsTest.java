package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that the chart rejects an upgrade whose rollout would stop a node that the quorum needs. A string such as
 * {@code uRR} gives the state of each pod by ordinal: R is ready, u is unready, and a hyphen is missing.
 */
class RolloutRefusalsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            uRR   | 3 | flomd-2 | flomd-0
            R-R   | 3 | flomd-2 | flomd-1
            uRuRR | 5 | flomd-4 | flomd-0, flomd-2
            uRR   | 5 | flomd-2 | flomd-0
            """)
    void rejectsUpgradeThatWouldBreakTheQuorum(String pods, int nodes, String stopped, String unready) {
        assertThatThrownBy(() -> upgrade(pods, nodes, "", ""))
                .hasMessageContaining("would stop %s and leave the", stopped)
                .hasMessageContaining("not ready: %s. Repair them first", unready);
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(delimiter = '|', textBlock = """
            RRR   | 3 | replicaCount: 1                  | all pods are ready
            RRu   | 3 | replicaCount: 1                  | the unready pod is replaced first
            uRRRR | 5 | replicaCount: 1                  | five nodes can spare two
            uRRRu | 5 | replicaCount: 1                  | the highest pod is back before a ready one stops
            uuR   | 3 | replicaCount: 1                  | there is no majority to lose
            R     | 1 | replicaCount: 1                  | one node always interrupts its service
            Ruu   | 1 | replicaCount: 1                  | all other nodes have been removed
            RRRuu | 3 | replicaCount: 1                  | removed nodes do not count
            uRR   | 3 | replicaCount: 0                  | the cluster is switched off
            uRR   | 3 | updateStrategy: {type: OnDelete} | the operator replaces the pods
            uRR   | 3 | updateStrategy: {rollingUpdate: {partition: 3}} | the partition excludes all pods
            """)
    void acceptsUpgradeThatCannotBreakTheQuorum(String pods, int nodes, String values, String reason) {
        assertThat(upgrade(pods, nodes, values, "").plain()).as(reason).containsKey("StatefulSet/flomd");
    }

    @Test
    void refusesToShrinkToOnePodWhileOthersAreMembers() {
        assertThatThrownBy(() -> upgrade("RuR", 1, "", ""))
                .hasMessageContaining("flomd-2 is still a ready member. Set cluster.nodes to 3");
    }

    @Test
    void acceptsUpgradeThatReplacesNoPod() {
        String checksum = checksum(upgrade("RRR", 3, "", ""));
        assertThat(upgrade("uRR", 3, "networkPolicy: {enabled: true}", checksum).plain())
                .containsKey("NetworkPolicy/flomd");
        assertThatThrownBy(() -> upgrade("uRR", 3, "image: {tag: next}", checksum))
                .hasMessageContaining("would stop flomd-2");
    }

    @Test
    void refusesUpdateStrategyChangeThatWouldBreakQuorum() {
        String checksum = checksum(upgrade("uRR", 3, "updateStrategy: {type: OnDelete}", ""));
        assertThatThrownBy(() -> upgrade("uRR", 3, "", checksum)).hasMessageContaining("would stop flomd-2");
    }

    private static String checksum(RenderedChart chart) {
        return chart.one(StatefulSet.class).getMetadata().getAnnotations().get("checksum/rollout");
    }

    private static RenderedChart upgrade(String pods, int nodes, String values, String checksum) {
        StringJoiner present = new StringJoiner(", ");
        for (int i = 0; i < pods.length(); i++) {
            if (pods.charAt(i) != '-') {
                present.add(
                        "flomd-%d: {status: {conditions: [{type: Initialized, status: 'True'}, {type: Ready, status: '%s'}]}}"
                                .formatted(i, pods.charAt(i) == 'R' ? "True" : "False"));
            }
        }
        return Chart.renderValues(
                """
                cluster: {enabled: true, nodes: %d}
                %s
                global:
                  Pod: {%s}
                  StatefulSet:
                    '':
                      items:
                        - metadata: {name: flomd, labels: %s, annotations: {checksum/rollout: '%s'}}
                          spec: {replicas: %d, volumeClaimTemplates: [{spec: {resources: {requests: {storage: 4Gi}}}}]}
                """.formatted(nodes, values, present, ChartUpgradesTest.RELEASE_LABELS, checksum, pods.length()));
    }
}
