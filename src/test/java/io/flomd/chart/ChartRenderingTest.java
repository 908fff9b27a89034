package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.LintResult;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that each mode passes Helm's strict lint, and renders Kubernetes objects that are valid and consistent with
 * each other.
 */
class ChartRenderingTest {
    static List<String> modes() {
        return Chart.modes();
    }

    @ParameterizedTest
    @MethodSource("modes")
    void passesStrictLint(String mode, @TempDir Path copy) throws IOException {
        Chart.copyTo(copy);
        Map<String, Object> values = Yamls.load(Chart.read(Chart.DIRECTORY.resolve("values.yaml")));
        merge(values, Yamls.load(Chart.values(mode)));
        Files.writeString(copy.resolve("values.yaml"), Yamls.dump(values));
        LintResult result = Chart.lint(copy);
        assertThat(result.getMessages()).noneMatch(message -> message.contains("WARNING"));
        assertThat(result.isFailed()).as(result.getMessages().toString()).isFalse();
    }

    /** With the hook-succeeded policy, Helm 3 would delete the pod before {@code helm test --logs} reads its log. */
    @Test
    void keepsTestPodSoThatItsLogCanBeRead() {
        assertThat(Chart.render(Chart.DEFAULT).one(Pod.class).getMetadata().getAnnotations())
                .containsEntry("helm.sh/hook-delete-policy", "before-hook-creation");
    }

    @Test
    void strictLintDetectsABrokenTemplate(@TempDir Path copy) throws IOException {
        Chart.copyTo(copy);
        Files.writeString(copy.resolve("templates/broken.yaml"), "kind: {{ .Values.none.such }}\n");
        assertThat(Chart.lint(copy).isFailed()).isTrue();
    }

    @ParameterizedTest
    @MethodSource("modes")
    void everyObjectIsValidForTheKubernetesApi(String mode) {
        List<HasMetadata> objects = Chart.render(mode).all();
        assertThat(objects).hasSizeGreaterThanOrEqualTo(5).allSatisfy(object -> {
            assertThat(object.getMetadata().getNamespace()).isEqualTo(Chart.NAMESPACE);
            assertThat(object.getMetadata().getName()).hasSizeLessThanOrEqualTo(63);
            assertThat(object.getMetadata().getLabels())
                    .containsKeys("app.kubernetes.io/name", "app.kubernetes.io/instance", "helm.sh/chart")
                    .allSatisfy((key, value) -> assertThat(value).matches("[A-Za-z0-9][-A-Za-z0-9_.]{0,62}"));
        });
    }

    @ParameterizedTest
    @CsvSource({
        "replicas, replicsa",
        "terminationGracePeriodSeconds, terminationGracePeriod",
        "containerPort, port",
        "readOnlyRootFilesystem, readOnlyRootFileSystem",
        "updateStrategy, strategy"
    })
    void strictParserRejectsMisspelledField(String key, String misspelt) {
        Map<String, Object> set = Chart.render(Chart.DEFAULT).plain().get("StatefulSet/flomd");
        String text = Yamls.dump(set);
        assertThat(text).contains(key + ":");
        Map<String, Object> wrong = Yamls.load(text.replaceFirst("\\b" + key + ":", misspelt + ":"));
        assertThatThrownBy(() -> KubernetesObjects.parse(wrong))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Unrecognized field \"" + misspelt + "\"");
    }

    @ParameterizedTest
    @MethodSource("modes")
    void everyServicePointsToExistingContainerPorts(String mode) {
        RenderedChart chart = Chart.render(mode);
        Map<String, String> podLabels = chart.pods().getMetadata().getLabels();
        Map<String, String> selector = chart.selector();
        assertThat(podLabels).containsAllEntriesOf(selector);
        List<String> ports = chart.container().getPorts().stream()
                .map(ContainerPort::getName)
                .toList();
        assertThat(chart.every(Service.class)).isNotEmpty().allSatisfy(service -> {
            assertThat(service.getSpec().getSelector()).isEqualTo(selector);
            assertThat(service.getSpec().getPorts())
                    .allMatch(port -> ports.contains(port.getTargetPort().getStrVal()));
        });
    }

    @ParameterizedTest
    @MethodSource("modes")
    void exposesHttpExternallyOnlyWithTlsAndTokens(String mode) {
        List<String> expected =
                Chart.values(mode).contains("clientsSecret:") ? List.of("locks", "http") : List.of("locks");
        assertThat(Chart.render(mode).every(Service.class))
                .filteredOn(service -> !service.getSpec().getType().equals("ClusterIP"))
                .allSatisfy(service -> assertThat(service.getSpec().getPorts())
                        .extracting(port -> port.getName())
                        .isEqualTo(expected));
    }

    @ParameterizedTest
    @MethodSource("modes")
    void probesUseTheManagementPortIfThereIsOne(String mode) {
        Container container = Chart.render(mode).container();
        boolean separate =
                container.getPorts().stream().anyMatch(port -> port.getName().equals("management"));
        assertThat(List.of(container.getStartupProbe(), container.getLivenessProbe(), container.getReadinessProbe()))
                .allSatisfy(probe -> assertThat(probe.getHttpGet().getPort().getStrVal())
                        .isEqualTo(separate ? "management" : "http"));
        assertThat(container.getReadinessProbe().getHttpGet().getPath()).isEqualTo("/actuator/health/readiness");
        assertThat(container.getLivenessProbe().getHttpGet().getPath()).isEqualTo("/actuator/health/liveness");
    }

    /** The management port inherits the TLS settings of the main HTTP port unless it has its own. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {server: {ssl: {bundle: web}}}                                                       | 0    | HTTPS
            {server.ssl.certificate: /a.pem}                                                     | 0    | HTTPS
            {server: {ssl: {bundle: web, enabled: false}}}                                       | 0    | HTTP
            {server: {ssl: {bundle: web}}}                                                       | 8081 | HTTPS
            {server: {ssl: {bundle: web}}, management: {server: {ssl: {enabled: false}}}}        | 8081 | HTTP
            {management: {server: {ssl: {bundle: web}}}}                                         | 8081 | HTTPS
            """)
    void usesHttpsForProbesAndScrapesWhenTlsIsConfigured(String config, int managementPort, String scheme) {
        RenderedChart chart =
                Chart.renderValues("config: %s\nservice: {managementPort: %d}\nserviceMonitor: {enabled: true}"
                        .formatted(config, managementPort));
        Container container = chart.container();
        assertThat(List.of(container.getStartupProbe(), container.getLivenessProbe(), container.getReadinessProbe()))
                .allSatisfy(probe -> assertThat(probe.getHttpGet().getScheme()).isEqualTo(scheme));
        assertThat(chart.one(ServiceMonitor.class).getSpec().getEndpoints())
                .singleElement()
                .satisfies(endpoint ->
                        assertThat(endpoint.getScheme()).isEqualTo(scheme.equals("HTTPS") ? "https" : null));
    }

    @Test
    void singlePersistentServerDrainsUnlessItReliesOnItsPromiseAlone() {
        String single = "cluster: {enabled: true, nodes: 1}\n";
        String config = "config: {flom: {cluster: {restart-grace: 10m}, server: {drain-timeout: 0s}}}";
        assertThat(Chart.renderValues(single).plain().toString()).contains("drain-timeout: 15s");
        assertThat(Chart.renderValues(single + config).plain().toString())
                .contains("drain-timeout: 0s", "restart-grace: 10m");
    }

    @Test
    void rendersExtraContainersAndObjects() {
        RenderedChart chart = Chart.renderValues("""
                initContainers: [{name: before, image: a}]
                extraContainers: [{name: beside, image: b}]
                extraEnvFrom: [{secretRef: {name: c}}]
                extraObjects:
                  - {apiVersion: v1, kind: Secret, metadata: {name: '{{ include "flomd.fullname" . }}-more'}}
                  - "{apiVersion: v1, kind: Secret, metadata: {name: text}}"
                """);
        PodSpec pod = chart.pods().getSpec();
        assertThat(pod.getInitContainers()).extracting(Container::getName).containsExactly("before");
        assertThat(pod.getContainers()).extracting(Container::getName).containsExactly("flomd", "beside");
        assertThat(chart.container().getEnvFrom().get(0).getSecretRef().getName())
                .isEqualTo("c");
        assertThat(chart.plain()).containsKeys("Secret/flomd-more", "Secret/text");
    }

    @Test
    void changesPodChecksumWhenConfigChanges() {
        assertThat(checksum(Chart.renderValues("config: {flom: {locking: {max-overtakes: 3}}}")))
                .isNotEqualTo(checksum(Chart.render(Chart.DEFAULT)))
                .isEqualTo(checksum(Chart.renderValues("config: {flom: {locking: {max-overtakes: 3}}}")));
    }

    /**
     * A group of values can be missing because a user left it empty, or because {@code --reuse-values} kept the values
     * of an older chart.
     */
    @Test
    void usesDefaultsWhenWholeSectionsOfValuesAreNull() {
        String groups =
                "{cluster: , image: , tokens: , discovery: , service: , ingress: , serviceAccount: , startupProbe: , podDisruptionBudget: , "
                        + "networkPolicy: , serviceMonitor: , prometheusRule: , dashboard: , tests: }";
        assertThat(Chart.renderValues(groups).pods())
                .isEqualTo(Chart.render(Chart.DEFAULT).pods());
        assertThat(Chart.install(groups)).contains("flomd-tokens");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {repository: flomd, tag: "7"}                                  |                 | flomd:7
            {repository: team/flomd, tag: "7", registry: a.example:5000}   |                 | a.example:5000/team/flomd:7
            {repository: team/flomd, tag: "7", registry: a.example}        | mirror.example/ | mirror.example/team/flomd:7
            {repository: a.example/team/flomd, tag: "7"}                   | mirror.example  | mirror.example/team/flomd:7
            {repository: "localhost:5000/flomd", tag: "7"}                 | mirror.example  | mirror.example/flomd:7
            """)
    void globalRegistryAppliesToAllImages(String image, String registry, String expected) {
        RenderedChart chart = Chart.renderValues(
                "image: %s\nglobal: {imageRegistry: %s}\n".formatted(image, registry == null ? "" : registry));
        assertThat(chart.container().getImage()).isEqualTo(expected);
        assertThat(chart.one(Pod.class).getSpec().getContainers().get(0).getImage())
                .isEqualTo(expected);
    }

    @Test
    void mergesGlobalImagePullSecretsWithThoseOfTheChart() {
        assertThat(Chart.renderValues(
                                "{imagePullSecrets: [{name: a}], global: {imagePullSecrets: [a, b, {name: c}], others: 1}}")
                        .pods()
                        .getSpec()
                        .getImagePullSecrets())
                .extracting(LocalObjectReference::getName)
                .containsExactly("a", "b", "c");
    }

    /**
     * The templates must merge the user's labels and annotations with the chart's own, because a duplicate key would be
     * invalid YAML.
     */
    @Test
    void letsUserOverrideChartLabelsAndAnnotations() {
        RenderedChart chart = Chart.renderValues("""
                commonLabels: {team: storage, app.kubernetes.io/version: "2"}
                podLabels: {team: locks}
                podAnnotations: {checksum/config: mine}
                serviceMonitor: {enabled: true, labels: {team: metrics}}
                dashboard: {enabled: true, labels: {team: metrics}}
                prometheusRule: {enabled: true, labels: {team: metrics}, alertLabels: {severity: page, service: locks}}
                """);
        assertThat(chart.one(StatefulSet.class).getMetadata().getLabels())
                .containsEntry("team", "storage")
                .containsEntry("app.kubernetes.io/version", "2");
        assertThat(chart.pods().getMetadata().getLabels()).containsEntry("team", "locks");
        assertThat(chart.one(ServiceMonitor.class).getMetadata().getLabels()).containsEntry("team", "metrics");
        assertThat(chart.one(PrometheusRule.class).getSpec().getGroups().get(0).getRules())
                .allSatisfy(rule -> assertThat(rule.getLabels())
                        .containsEntry("severity", "page")
                        .containsEntry("service", "locks"));
    }

    @Test
    void rendersZeroReplicasWhenReplicaCountIsZero() {
        assertThat(Chart.renderValues("replicaCount: 0")
                        .one(StatefulSet.class)
                        .getSpec()
                        .getReplicas())
                .isZero();
    }

    private static String checksum(RenderedChart chart) {
        return chart.pods().getMetadata().getAnnotations().get("checksum/config");
    }

    private static void merge(Map<String, Object> below, Map<String, Object> above) {
        above.forEach((key, value) -> {
            if (value instanceof Map && below.get(key) instanceof Map) {
                merge(Yamls.map(below.get(key)), Yamls.map(value));
            } else {
                below.put(key, value);
            }
        });
    }
}
