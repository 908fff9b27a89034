package io.flomd.chart;

import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import io.fabric8.openshift.api.model.monitoring.v1.Rule;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Two configurations of the chart that together render every alert. No single configuration renders all of them. */
enum Alerts {
    /** A standalone server with multicast discovery. */
    ONE_POD(Chart.values("host-network") + "cluster: {enabled: false}", "alert-cases.yaml"),
    /** A cluster. */
    CLUSTER("{cluster: {enabled: true, secretName: s}, prometheusRule: {enabled: true}}", "cluster-alert-cases.yaml");

    private final String values;
    private final Path cases;

    Alerts(String values, String cases) {
        this.values = values;
        this.cases = Path.of("src", "test", "resources", "chart", cases);
    }

    /** Returns the promtool test file, which lists input series and the alerts that they should trigger. */
    Path cases() {
        return cases;
    }

    /** Returns the rendered alert rules as typed objects. */
    List<Rule> rules() {
        return Chart.renderValues(values).one(PrometheusRule.class).getSpec().getGroups().stream()
                .flatMap(group -> group.getRules().stream())
                .toList();
    }

    /** Returns the rendered alert rules in the format of a Prometheus rule file. */
    Map<String, Object> file() {
        return Yamls.map(Objects.requireNonNull(Chart.renderValues(values)
                .plain()
                .get("PrometheusRule/" + Chart.RELEASE)
                .get("spec")));
    }

    /** Returns the alerts of both configurations, without duplicates. */
    static List<Rule> all() {
        Map<String, Rule> byName = new LinkedHashMap<>();
        Stream.of(values()).flatMap(mode -> mode.rules().stream()).forEach(rule -> byName.put(rule.getAlert(), rule));
        return List.copyOf(byName.values());
    }
}
