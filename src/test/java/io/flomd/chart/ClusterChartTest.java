package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import io.fabric8.openshift.api.model.monitoring.v1.Rule;
import io.flomd.observability.LockMeters;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the objects that the chart renders for a cluster. */
class ClusterChartTest {
    private static final String VALUES =
            "cluster: {enabled: true, secretName: between-nodes}\nnetworkPolicy: {enabled: true}\n";

    private final RenderedChart chart = Chart.renderValues(VALUES);

    @Test
    void rendersStatefulSetWithThreeReplicas() {
        StatefulSetSpec spec = chart.one(StatefulSet.class).getSpec();
        assertThat(spec.getReplicas()).isEqualTo(3);
        assertThat(spec.getPodManagementPolicy()).isEqualTo("Parallel");
        assertThat(spec.getVolumeClaimTemplates()).hasSize(1);
        Service nodes = chart.every(Service.class).stream()
                .filter(service -> service.getMetadata().getName().equals(spec.getServiceName()))
                .findFirst()
                .orElseThrow();
        assertThat(nodes.getSpec().getClusterIP()).isEqualTo("None");
        assertThat(nodes.getSpec().getPublishNotReadyAddresses()).isTrue();
        assertThat(spec.getTemplate().getSpec().getAffinity().getPodAntiAffinity())
                .isNotNull();
    }

    @Test
    void passesClusterSettingsToEachPod() {
        Container container = chart.one(StatefulSet.class)
                .getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .get(0);
        assertThat(container.getEnv()).extracting(EnvVar::getName).contains("FLOM_CLUSTER_NODE", "FLOM_CLUSTER_SECRET");
        Map<String, Object> config =
                Yamls.map(chart.plain().get("ConfigMap/flomd").get("data"));
        Map<String, Object> cluster = Yamls.map(Yamls.map(Yamls.load(String.valueOf(config.get("application.yml")))
                        .get("flom"))
                .get("cluster"));
        assertThat(cluster.get("members"))
                .isEqualTo(List.of(
                        "flomd-0=flomd-0.flomd-nodes.locking.svc.cluster.local",
                        "flomd-1=flomd-1.flomd-nodes.locking.svc.cluster.local",
                        "flomd-2=flomd-2.flomd-nodes.locking.svc.cluster.local"));
    }

    /** With host networking, a pod has its host's address, so the members' DNS names resolve to the hosts. */
    @Test
    void runsOnePodPerHostInHostNetworkMode() {
        RenderedChart chart = Chart.render("host-network-cluster");
        PodSpec pod = chart.pods().getSpec();
        assertThat(pod.getHostNetwork()).isTrue();
        assertThat(pod.getDnsPolicy()).isEqualTo("ClusterFirstWithHostNet");
        assertThat(pod.getAffinity().getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution())
                .singleElement()
                .satisfies(term -> {
                    assertThat(term.getTopologyKey()).isEqualTo("kubernetes.io/hostname");
                    assertThat(term.getLabelSelector().getMatchLabels()).isEqualTo(chart.selector());
                });
        assertThat(chart.container().getPorts())
                .allMatch(port -> port.getContainerPort().equals(port.getHostPort()));
        assertThat(chart.container().getEnv())
                .filteredOn(variable -> variable.getName().equals("FLOM_DISCOVERY_ADVERTISED_ADDRESS"))
                .singleElement()
                .matches(variable ->
                        variable.getValueFrom().getFieldRef().getFieldPath().equals("status.hostIP"));
    }

    /**
     * If the user sets a nodeAffinity, the chart keeps its default podAntiAffinity. That default is replaced only if
     * the user sets a podAntiAffinity.
     */
    @Test
    void mergesUserAffinityWithTheDefaultAntiAffinity() {
        String values = "cluster: {enabled: true, secretName: s}\naffinity: ";
        Affinity both = Chart.renderValues(values + "{nodeAffinity: {}}")
                .pods()
                .getSpec()
                .getAffinity();
        assertThat(both.getNodeAffinity()).isNotNull();
        assertThat(both.getPodAntiAffinity().getPreferredDuringSchedulingIgnoredDuringExecution())
                .hasSize(1);
        assertThat(Chart.renderValues(values + "{podAntiAffinity: {}}")
                        .pods()
                        .getSpec()
                        .getAffinity()
                        .getPodAntiAffinity()
                        .getPreferredDuringSchedulingIgnoredDuringExecution())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void singleServerBlocksEvictionOnlyIfItsBudgetIsEnabled(boolean persistent) {
        String values = "cluster: {enabled: %s, nodes: 1}\n".formatted(persistent);
        assertThat(Chart.renderValues(values).every(PodDisruptionBudget.class)).isEmpty();

        values += "podDisruptionBudget: {enabled: true}";
        PodDisruptionBudget budget = Chart.renderValues(values).one(PodDisruptionBudget.class);
        assertThat(budget.getSpec().getMaxUnavailable().getIntVal()).isZero();
        assertThat(budget.getSpec().getUnhealthyPodEvictionPolicy()).isEqualTo("AlwaysAllow");
        assertThat(Chart.install(values)).contains("kubectl drain waits until you delete pod/flomd-0");
    }

    @ParameterizedTest
    @CsvSource({"3, 0, 1", "5, 0, 1", "5, 2, 2", "7, 3, 3"})
    void disruptionBudgetPreservesTheQuorum(int nodes, int value, int expected) {
        RenderedChart chart = Chart.renderValues(
                "{cluster: {enabled: true, nodes: %d, secretName: s}, podDisruptionBudget: {maxUnavailable: %d}}"
                        .formatted(nodes, value));
        assertThat(chart.one(PodDisruptionBudget.class)
                        .getSpec()
                        .getMaxUnavailable()
                        .getIntVal())
                .isEqualTo(expected);
    }

    @Test
    void supportsSingleNodeWithDisposableVolume() {
        StatefulSetSpec spec = Chart.renderValues(
                        "cluster: {enabled: true, nodes: 1, secretName: s, keepVolumes: false}")
                .one(StatefulSet.class)
                .getSpec();
        assertThat(spec.getReplicas()).isEqualTo(1);
        assertThat(spec.getPersistentVolumeClaimRetentionPolicy().getWhenDeleted())
                .isEqualTo("Delete");
    }

    /** Scaling down never deletes volumes, regardless of cluster.keepVolumes. */
    @Test
    void retainsVolumesWhenScaledToZero() {
        StatefulSetSpec spec = Chart.renderValues("{cluster: {enabled: true, secretName: s}, replicaCount: 0}")
                .one(StatefulSet.class)
                .getSpec();
        assertThat(spec.getReplicas()).isZero();
        assertThat(spec.getPersistentVolumeClaimRetentionPolicy().getWhenScaled())
                .isEqualTo("Retain");
        assertThat(spec.getPersistentVolumeClaimRetentionPolicy().getWhenDeleted())
                .isEqualTo("Retain");
    }

    @Test
    void spreadsPodsAcrossZonesByDefault() {
        assertThat(chart.pods().getSpec().getTopologySpreadConstraints())
                .singleElement()
                .satisfies(zones -> {
                    assertThat(zones.getTopologyKey()).isEqualTo("topology.kubernetes.io/zone");
                    assertThat(zones.getLabelSelector().getMatchLabels()).isEqualTo(chart.selector());
                });
        assertThat(Chart.renderValues(
                                VALUES
                                        + "topologySpreadConstraints: [{maxSkew: 1, topologyKey: rack, whenUnsatisfiable: DoNotSchedule}]")
                        .pods()
                        .getSpec()
                        .getTopologySpreadConstraints())
                .singleElement()
                .satisfies(racks ->
                        assertThat(racks.getLabelSelector().getMatchLabels()).isEqualTo(chart.selector()));
    }

    /**
     * This test covers the alerts for clusters. PrometheusQueriesTest checks the other alerts against a running
     * standalone server.
     */
    @Test
    void clusterAlertsUseOnlyExistingMetrics() {
        List<Rule> rules = Chart.renderValues(VALUES + "prometheusRule: {enabled: true}\n")
                .one(PrometheusRule.class)
                .getSpec()
                .getGroups()
                .get(0)
                .getRules()
                .stream()
                .filter(rule -> rule.getExpr().getStrVal().contains("flom_cluster_"))
                .toList();
        Set<String> meters = Arrays.stream(LockMeters.values())
                .map(meter -> (meter.getName() + (meter.getBaseUnit() == null ? "" : "." + meter.getBaseUnit()))
                        .replace('.', '_'))
                .collect(Collectors.toSet());
        assertThat(rules).hasSize(9).allSatisfy(rule -> {
            Matcher series =
                    Pattern.compile("flom_[a-z_]+").matcher(rule.getExpr().getStrVal());
            while (series.find()) {
                assertThat(meters).contains(series.group().replaceFirst("_total$", ""));
            }
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cluster: {enabled: true, nodes: 4, secretName: s}                               | /cluster/nodes
            {cluster: {enabled: true, secretName: s, port: 8080}}                           | service.httpPort: port 8080 is already used by cluster.port
            """)
    void rejectsEvenNodeCountAndConflictingPort(String values, String reason) {
        assertThatThrownBy(() -> Chart.renderValues(values)).hasMessageContaining(reason);
    }
}
