package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.apps.RollingUpdateStatefulSetStrategy;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that an upgrade never runs two servers that could grant the same lock. The chart relies on a guarantee of
 * StatefulSets: Kubernetes starts a pod only after the old pod with the same name has terminated.
 */
class ChartUpgradesTest {
    static final String RELEASE_LABELS =
            "{helm.sh/chart: flomd-1.3.0, app.kubernetes.io/instance: flomd, app.kubernetes.io/component: server}";

    @ParameterizedTest
    @ValueSource(strings = {Chart.DEFAULT, "host-network", "everything"})
    void standaloneServerRunsAsASinglePodStatefulSet(String mode) {
        StatefulSetSpec spec = Chart.render(mode).one(StatefulSet.class).getSpec();
        assertThat(spec.getReplicas()).isEqualTo(1);
        assertThat(spec.getUpdateStrategy().getType()).isEqualTo("RollingUpdate");
        // With the policy OrderedReady, a pod that cannot start would block the rollout that fixes the problem.
        assertThat(spec.getPodManagementPolicy()).isEqualTo("Parallel");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Deployment  | flomd |                               | {}
            Deployment  | flomd |                               | cluster: {enabled: true}
            Deployment  | flomd |                               | fullnameOverride: locks
            StatefulSet | flomd | volumeClaimTemplates: [{a: b}] | cluster: {enabled: false}
            StatefulSet | flomd |                               | fullnameOverride: locks
            StatefulSet | locks |                               | {}
            """)
    void rejectsUpgradeThatWouldLeaveOldWorkloadRunning(String kind, String name, String spec, String values) {
        assertThatThrownBy(() -> Chart.renderValues(withOld(kind, name, RELEASE_LABELS, spec, values)))
                .hasMessageContaining("the %s %s of this release already exists", kind, name)
                .hasMessageContaining(
                        "kubectl -n locking delete %s %s --cascade=foreground", kind.toLowerCase(Locale.ROOT), name);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            StatefulSet |                                | cluster: {enabled: false}
            StatefulSet | volumeClaimTemplates: [{spec: {resources: {requests: {storage: 4Gi}}}}] | {}
            StatefulSet | volumeClaimTemplates: [{spec: {resources: {requests: {storage: 4Gi}}}}] | cluster: {enabled: true}
            """)
    void allowsUpgradeWhenStatefulSetNameIsUnchanged(String kind, String spec, String values) {
        assertThat(Chart.renderValues(withOld(kind, "flomd", RELEASE_LABELS, spec, values))
                        .plain())
                .containsKey("StatefulSet/flomd");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "cluster: {enabled: true}"})
    void namesBothChoicesWhenReleaseHasNoVolume(String values) {
        assertThatThrownBy(() -> Chart.renderValues(withOld("StatefulSet", "flomd", RELEASE_LABELS, "", values)))
                .hasMessageContaining("keeps its locks in memory")
                .hasMessageContaining("discards all locks and the records of scheduled jobs")
                .hasMessageContaining("suspend their callers until the next period")
                .hasMessageContaining("--set cluster.enabled=false")
                .hasMessageContaining("kubectl -n locking delete statefulset flomd --cascade=foreground");
    }

    /** An operator who has deleted the server must not meet another refusal while the service is down. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                     | Service: {flomd: {kind: Service}}                       | must state a choice
            {}                     | Secret: {flomd-tokens: {metadata: {name: flomd-tokens}}} | lacks the label
            extraObjects: [{a: b}] | Pod: {}                                                 | Kubernetes object
            """)
    void asksForDeletionOnlyAfterAllOtherRefusals(String values, String existing, String refusal) {
        String both = withOld("StatefulSet", "flomd", RELEASE_LABELS, "", values) + "  " + existing;
        assertThatThrownBy(() -> Chart.renderValues(both))
                .hasMessageContaining(refusal)
                .hasMessageNotContaining("--cascade=foreground");
    }

    /** With {@code --reuse-values}, the chart gets the defaults of the installed chart in place of its own. */
    @Test
    void rejectsServerInMemoryThatEarlierDefaultsSelect() {
        assertThatThrownBy(() -> Chart.renderValues("{defaultsVersion: null, cluster: {enabled: false}}"))
                .hasMessageContaining("Use --reset-then-reuse-values");
        assertThat(Chart.renderValues("{defaultsVersion: null, cluster: {enabled: true}}")
                        .plain())
                .containsKey("StatefulSet/flomd");
    }

    @Test
    void rejectsOpenLockPortThatEarlierDefaultsSelect() {
        String earlier = "defaultsVersion: null\nnetworkPolicy: {enabled: false}\n";
        assertThatThrownBy(() -> Chart.renderValues(earlier))
                .hasMessageContaining("a lock port that every pod can reach. Use --reset-then-reuse-values");
        assertThat(Chart.renderValues(earlier + "service: {type: NodePort}").plain())
                .containsKey("StatefulSet/flomd");
    }

    @Test
    void addsDefaultPolicyToExistingReleaseOnlyIfItIsChosen() {
        String service = "global:\n  Service: {flomd: {kind: Service}}\n";
        assertThatThrownBy(() -> Chart.renderValues(service))
                .hasMessageContaining("kubectl label namespace NAME locking.flomd.io/client=true")
                .hasMessageContaining("--set networkPolicy.enabled=lockPort")
                .hasMessageContaining("--set networkPolicy.enabled=false");
        assertThat(Chart.renderValues(service + "networkPolicy: {enabled: lockPort}")
                        .plain())
                .containsKey("NetworkPolicy/flomd");
        assertThat(Chart.renderValues(service + "  NetworkPolicy: {flomd: {kind: NetworkPolicy}}")
                        .plain())
                .containsKey("NetworkPolicy/flomd");
    }

    @Test
    void rejectsUpgradeThatForgetsValuesOfCluster() {
        String spec = "replicas: 3, volumeClaimTemplates: [{a: b}]";
        assertThatThrownBy(() -> Chart.renderValues(withOld("StatefulSet", "flomd", RELEASE_LABELS, spec, "{}")))
                .hasMessageContaining("is a cluster of 3 nodes, but these values define a single server");
    }

    /** With the gate MaxUnavailableStatefulSet, an unready pod uses up the default of 1, and is never replaced. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                 | 2
            cluster: {enabled: false}          | 2
            cluster: {enabled: true, nodes: 1} | 2
            cluster: {enabled: true}           |
            updateStrategy: {type: OnDelete}   |
            """)
    void letsKubernetesReplaceUnreadyPodOnlyOfSingleServer(String values, Integer maxUnavailable) {
        RollingUpdateStatefulSetStrategy rolling = Chart.renderValues(withOld("StatefulSet", "web", "{}", "", values))
                .one(StatefulSet.class)
                .getSpec()
                .getUpdateStrategy()
                .getRollingUpdate();
        assertThat(rolling == null ? null : rolling.getMaxUnavailable().getIntVal())
                .isEqualTo(maxUnavailable);
    }

    @Test
    void rejectsChangeOfVolumeSize() {
        String spec = "volumeClaimTemplates: [{spec: {resources: {requests: {storage: 4Gi}}}}]";
        assertThatThrownBy(() -> Chart.renderValues(withOld(
                        "StatefulSet", "flomd", RELEASE_LABELS, spec, "cluster: {enabled: true, storage: 8Gi}")))
                .hasMessageContaining("from 4Gi to 8Gi. To resize them, follow the runbook FlomdDiskNearFull");
    }

    /** Kubernetes normalizes sizes, so 2048Mi is stored as 2Gi. */
    @ParameterizedTest
    @CsvSource({"2Gi, 2048Mi", "1Ti, 1024Gi", "1Pi, 1024Ti", "8Gi, 08Gi"})
    void treatsEqualVolumeSizesInDifferentUnitsAsUnchanged(String stored, String wanted) {
        String spec = "volumeClaimTemplates: [{spec: {resources: {requests: {storage: " + stored + "}}}}]";
        String values = "cluster: {enabled: true, storage: " + wanted + "}";
        assertThat(Chart.renderValues(withOld("StatefulSet", "flomd", RELEASE_LABELS, spec, values))
                        .plain())
                .containsKey("StatefulSet/flomd");
    }

    @Test
    void rejectsChangeOfStorageClass() {
        String spec = "volumeClaimTemplates: [{spec: {storageClassName: slow, resources: {requests: {storage: 4Gi}}}}]";
        assertThatThrownBy(() -> Chart.renderValues(withOld(
                        "StatefulSet", "flomd", RELEASE_LABELS, spec, "cluster: {enabled: true, storageClass: fast}")))
                .hasMessageContaining("storage class of a StatefulSet to \"fast\". Keep \"slow\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{helm.sh/chart: flomd-1.3.0, app.kubernetes.io/instance: other, app.kubernetes.io/component: server}",
                "{helm.sh/chart: flomd-console-1.0, app.kubernetes.io/instance: flomd, app.kubernetes.io/component: server}",
                "{helm.sh/chart: web-1.0, app.kubernetes.io/instance: flomd, app.kubernetes.io/component: server}"
            })
    void upgradeCheckIgnoresUnrelatedWorkloadsInTheNamespace(String labels) {
        assertThat(Chart.renderValues(withOld("Deployment", "web", labels, "", "{}"))
                        .plain())
                .containsKey("StatefulSet/flomd");
    }

    @Test
    void upgradeCheckIgnoresServersOfOtherSubcharts() {
        String other = RELEASE_LABELS.replace("flomd-1.3.0", "reports-1.3.0");
        assertThat(Chart.renderValues(withOld("StatefulSet", "flomd-reports", other, "", "{}"))
                        .plain())
                .containsKey("StatefulSet/flomd");
    }

    /** Extends the values so that the chart's {@code lookup} finds this object from a previous release. */
    private static String withOld(String kind, String name, String labels, String spec, String values) {
        String old = "global:\n  %s: {'': {items: [{metadata: {name: %s, labels: %s}, spec: {%s}}]}}"
                .formatted(kind, name, labels, spec == null ? "" : spec);
        return (values.equals("{}") ? "" : values + "\n") + old + "\n";
    }
}
