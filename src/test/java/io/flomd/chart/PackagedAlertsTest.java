package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.GoldenFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Generates the alert rules of the Debian package from those of the chart, so that each alert is written once. */
class PackagedAlertsTest {
    static final Path FILE = Path.of("src", "build", "debian", "flomd-alerts.yml");

    private static final String HEADER = """
            # Prometheus alert rules for a flomd server or cluster that is scraped with the job name flomd.
            # An upgrade replaces this file, so change thresholds in a copy.
            # It is generated from the Helm chart: mvn test -Dtest=PackagedAlertsTest -Dgolden=write
            """;

    @Test
    void packageHasEveryAlertOfTheChartWithoutKubernetesLabels() throws IOException {
        RenderedChart chart = Chart.renderValues("""
                cluster: {enabled: true}
                discovery: {mode: hostNetwork}
                prometheusRule: {enabled: true, selector: 'job="flomd"'}
                """);
        String rules = Yamls.dump(chart.plain().get("PrometheusRule/flomd").get("spec"))
                .replaceAll("(?m)^ +(namespace|service): .*\n", "")
                .replace("(namespace, ", "(")
                .replace(", pod)", ", instance)")
                .replace(" pod ", " server ");
        assertThat(rules).doesNotContain("namespace", "pod");
        assertThat(Alerts.all()).allSatisfy(alert -> assertThat(rules).contains("alert: " + alert.getAlert() + "\n"));
        GoldenFiles.check(FILE, HEADER + rules);
    }
}
