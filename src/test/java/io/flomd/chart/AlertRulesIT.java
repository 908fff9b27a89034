package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the chart's alerts with promtool, which evaluates them as Prometheus does. */
@Tag("system")
@Tag("together")
class AlertRulesIT {
    @TempDir
    private Path directory;

    @BeforeEach
    void requirePromtool() {
        SystemRequirements.requirePrograms("promtool");
    }

    @ParameterizedTest
    @EnumSource
    void alertRulesPassPromtoolUnitTests(Alerts alerts) throws Exception {
        // Write the rules without their runbook links, which the test cases omit. RunbooksTest checks the links.
        write("rules.yaml", Yamls.dump(alerts.file()));
        Files.copy(alerts.cases(), directory.resolve("cases.yaml"));
        assertThat(promtool("test", "rules", "cases.yaml")).contains("SUCCESS");
    }

    /** A drain of 4.5 minutes must not trigger an alert, while a longer one must trigger FlomdDrainStuck. */
    @ParameterizedTest
    @CsvSource({"ONE_POD, 1", "CLUSTER, 3"})
    void noAlertFiresDuringANormalUpgradeOrDrain(Alerts alerts, int pods) throws Exception {
        List<Object> tests = List.of(
                new OrdinaryRollout(pods, 0).test(),
                new OrdinaryRollout(pods, 1).test(),
                new OrdinaryRollout(pods, 7).test(),
                new OrdinaryRollout(1, 9).test(),
                new OrdinaryRollout(1, 11).test("FlomdDrainStuck"));
        String cases =
                Yamls.dump(Map.of("rule_files", List.of("rules.yaml"), "evaluation_interval", "30s", "tests", tests));
        assertThat(alerts.rules().stream()
                        .flatMap(rule -> PromSelector.selectors(rule.getExpr().getStrVal()).stream()))
                .as("the rollout has the series of every alert")
                .allMatch(selector -> cases.contains(selector.series() + "{"));
        write("rules.yaml", Yamls.dump(alerts.file()));
        write("cases.yaml", cases);
        assertThat(promtool("test", "rules", "cases.yaml")).contains("SUCCESS");
    }

    @ParameterizedTest
    @EnumSource
    void rulesPassPromtoolLint(Alerts alerts) throws Exception {
        write("rules.yaml", Yamls.dump(alerts.file()));
        assertThat(promtool("check", "rules", "--lint-fatal", "rules.yaml"))
                .contains(alerts.rules().size() + " rules found");
    }

    @Test
    void alertRulesInExamplesPassPromtoolLint() throws Exception {
        for (String mode : List.of("monitored", "everything")) {
            for (Map<String, Object> object : Chart.render(mode).plain().values()) {
                if ("PrometheusRule".equals(object.get("kind"))) {
                    write(mode + ".yaml", Yamls.dump(object.get("spec")));
                    assertThat(promtool("check", "rules", "--lint-fatal", mode + ".yaml"))
                            .contains("32 rules found");
                }
            }
            assertThat(directory.resolve(mode + ".yaml")).exists();
        }
    }

    @Test
    void packagedRulesWorkWithoutKubernetesLabels() throws Exception {
        Files.copy(PackagedAlertsTest.FILE, directory.resolve("rules.yaml"));
        Files.copy(Path.of("src/test/resources/chart/packaged-alert-cases.yaml"), directory.resolve("cases.yaml"));
        assertThat(promtool("check", "rules", "--lint-fatal", "rules.yaml"))
                .contains(Alerts.all().size() + " rules found");
        assertThat(promtool("test", "rules", "cases.yaml")).contains("SUCCESS");
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text);
    }

    private String promtool(String... arguments) throws Exception {
        return Promtool.run(directory, Promtool.NOTHING, arguments);
    }
}
