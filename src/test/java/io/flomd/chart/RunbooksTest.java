package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import io.fabric8.openshift.api.model.monitoring.v1.Rule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that every alert has a runbook and promtool test cases, and that every runbook has an alert. */
class RunbooksTest {
    private static final Path PAGES = Path.of("src", "docs", "runbooks");
    private static final String INDEX = "README.md";
    private static final Pattern TARGET = Pattern.compile("kubectl (?:exec|port-forward) (\\S+)");

    static Stream<Rule> alerts() {
        return Alerts.all().stream();
    }

    @ParameterizedTest
    @MethodSource("alerts")
    void everyAlertHasARunbookWithAllSections(Rule alert) {
        String name = alert.getAlert();
        String severity = alert.getLabels().get("severity");
        assertThat(Chart.read(PAGES.resolve(name + ".md")))
                .startsWith("# " + name + "\n\nSeverity: " + severity + "\n")
                .containsSubsequence("## Meaning", "## Diagnosis", "```sh\n", "## Mitigation");
        assertThat(Chart.read(PAGES.resolve(INDEX)).split("\n## ", -1))
                .filteredOn(section -> section.startsWith("Severity: " + severity))
                .singleElement()
                .asString()
                .contains("[" + name + "](" + name + ".md)");
    }

    @ParameterizedTest
    @MethodSource("alerts")
    void everyRunbookHasCommandsForAHostAndForKubernetes(Rule alert) {
        String[] parts = Chart.read(PAGES.resolve(alert.getAlert() + ".md")).split("In Kubernetes:", 2);
        assertThat(parts[0])
                .containsPattern("```sh\n(systemctl|journalctl|curl|flom|df) ")
                .doesNotContain("kubectl");
        assertThat(parts[1]).contains("kubectl");
    }

    @Test
    void everyRunbookBelongsToAnAlert() throws IOException {
        try (Stream<Path> pages = Files.list(PAGES)) {
            assertThat(pages.map(page -> page.getFileName().toString()))
                    .containsExactlyInAnyOrderElementsOf(
                            Stream.concat(Stream.of(INDEX), alerts().map(alert -> alert.getAlert() + ".md"))
                                    .toList());
        }
    }

    @Test
    void alertsHaveNoRunbookLinksByDefault() {
        assertThat(alerts())
                .allSatisfy(alert -> assertThat(alert.getAnnotations()).containsOnlyKeys("summary", "description"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"host-network", "host-network-persistent", "host-network-cluster"})
    void eachAlertLinksToItsPageWhenRunbookUrlIsSet(String mode) {
        String values = "\nprometheusRule: {enabled: true, runbookUrl: 'https://wiki.example.com/flomd/'}\n";
        PrometheusRule rules = Chart.renderValues(Chart.values(mode) + values).one(PrometheusRule.class);
        assertThat(rules.getSpec().getGroups().get(0).getRules())
                .isNotEmpty()
                .allSatisfy(alert -> assertThat(alert.getAnnotations())
                        .containsEntry("runbook_url", "https://wiki.example.com/flomd/" + alert.getAlert() + ".md"));
    }

    /** The commands must work for both a standalone server and a cluster. */
    @ParameterizedTest
    @ValueSource(strings = {"host-network", "host-network-persistent", "host-network-cluster"})
    void runbooksMentionOnlyExistingKubernetesObjects(String mode) {
        RenderedChart chart = Chart.renderValues(Chart.values(mode) + "\nprometheusRule: {enabled: true}\n");
        List<String> there = new ArrayList<>(List.of("\"$POD\"", "\"$pod\""));
        chart.every(Service.class)
                .forEach(service -> there.add("svc/" + service.getMetadata().getName()));
        chart.every(StatefulSet.class)
                .forEach(set -> there.add(set.getMetadata().getName() + "-0"));
        List<String> pages = chart.one(PrometheusRule.class).getSpec().getGroups().get(0).getRules().stream()
                .map(rule -> Chart.read(PAGES.resolve(rule.getAlert() + ".md")))
                .toList();
        assertThat(Stream.concat(Stream.of(Chart.read(PAGES.resolve(INDEX))), pages.stream())
                        .flatMap(page -> TARGET.matcher(page).results())
                        .map(found -> found.group(1)))
                .hasSizeGreaterThan(10)
                .allMatch(there::contains);
    }

    /** This test checks only that the test cases exist. AlertRulesIT runs them. */
    @Test
    void everyAlertHasAFiringAndANonFiringTestCase() {
        List<Map<String, Object>> checks = Stream.of(Alerts.values())
                .flatMap(mode -> Yamls.list(Yamls.load(Chart.read(mode.cases())).get("tests")).stream())
                .flatMap(each -> Yamls.list(Yamls.map(each).get("alert_rule_test")).stream())
                .map(Yamls::map)
                .toList();
        assertThat(alerts())
                .allSatisfy(alert -> assertThat(checks.stream()
                                .filter(check -> alert.getAlert().equals(check.get("alertname")))
                                .map(RunbooksTest::fires))
                        .as(alert.getAlert())
                        .contains(true, false));
    }

    private static boolean fires(Map<String, Object> check) {
        Object expected = check.get("exp_alerts");
        return expected != null && !Yamls.list(expected).isEmpty();
    }
}
