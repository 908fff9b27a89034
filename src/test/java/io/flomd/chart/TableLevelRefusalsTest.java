package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the chart starts no pod that could not serve clients because of a low table level. */
class TableLevelRefusalsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            config: {flom: {cluster: {max-level: 6}}}               | config.flom.cluster.max-level: 6
            config: {flom.cluster.maxLevel: '2'}                    | config.flom.cluster.max-level: 2
            config: {flom.cluster.max-level: 0}                     | config.flom.cluster.max-level: 0
            extraEnv: [{name: FLOM_CLUSTER_MAXLEVEL, value: '6'}]   | extraEnv: FLOM_CLUSTER_MAXLEVEL: 6
            """)
    void refusesMaxLevelBelowSeven(String values, String setting) {
        assertThatThrownBy(() -> Chart.renderValues(values))
                .hasMessageContaining(setting + " is too low")
                .hasMessageContaining("Set it to auto, or to 7 or more");
    }

    @ParameterizedTest
    @ValueSource(strings = {"7", "10", "auto"})
    void acceptsMaxLevelFromSeven(String level) {
        assertThat(Chart.renderValues("config: {flom.cluster.max-level: " + level + "}")
                        .plain())
                .containsKey("StatefulSet/flomd");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0.1.0        | auto | auto | was installed with the chart 0.1.0
            1.2.0        | auto | auto | was installed with the chart 1.2.0
            1.2.9_build5 | auto | auto | was installed with the chart 1.2.9
            1.3.0        | 6    | auto | is held back by config.flom.cluster.max-level: 6
            1.3.0        | auto | 5    | is held back by extraEnv: FLOM_CLUSTER_MAXLEVEL: 5
            """)
    void refusesRollingUpgradeOfClusterBelowTableLevelSeven(
            String chart, String setting, String variable, String cause) {
        assertThatThrownBy(() -> upgrade(chart, setting, variable, 3, "cluster: {enabled: true}"))
                .hasMessageContaining("the running cluster flomd " + cause)
                .hasMessageContaining("--set replicaCount=0, wait until all pods are gone")
                .hasMessageContaining("--set replicaCount=1");
    }

    @ParameterizedTest(name = "{4}")
    @CsvSource(delimiter = '|', textBlock = """
            1.3.0  | 7    | 3 | 1 | the cluster is held at table level 7
            1.10.0 | auto | 3 | 1 | versions are compared as numbers
            1.2.0  | 6    | 3 | 0 | the upgrade stops all nodes
            1.2.0  | 6    | 0 | 1 | all nodes have been stopped
            1.2.0  | 6    | 1 | 1 | a persistent single server only restarts
            """)
    void acceptsUpgradeThatCannotHang(String chart, String setting, int replicas, int replicaCount, String reason) {
        String values =
                "cluster: {enabled: true, nodes: %d}\nreplicaCount: %d".formatted(replicas == 1 ? 1 : 3, replicaCount);
        assertThat(upgrade(chart, setting, "auto", replicas, values).plain())
                .as(reason)
                .containsKey("StatefulSet/flomd");
    }

    private static RenderedChart upgrade(String chart, String setting, String variable, int replicas, String values) {
        String labels = ChartUpgradesTest.RELEASE_LABELS.replace("1.3.0", chart);
        return Chart.renderValues("""
                %s
                global:
                  ConfigMap:
                    flomd: {data: {application.yml: 'flom: {cluster: {max-level: %s}}'}}
                  StatefulSet:
                    '':
                      items:
                        - metadata: {name: flomd, labels: %s}
                          spec:
                            replicas: %d
                            template: {spec: {containers: [{env: [{name: FLOM_CLUSTER_MAXLEVEL, value: '%s'}]}]}}
                            volumeClaimTemplates: [{spec: {resources: {requests: {storage: 4Gi}}}}]
                """.formatted(values, setting, labels, replicas, variable));
    }
}
