package io.flomd.observability;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.GoldenFiles;
import io.micrometer.core.instrument.Meter;
import io.micrometer.prometheusmetrics.PrometheusNamingConvention;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;

/** Generates src/docs/metrics.md from {@link LockMeters}: {@code -Dgolden=write} rewrites it. */
public class MetricsPageTest {
    private static final Path PAGE = Path.of("src", "docs", "metrics.md");
    private static final String HEAD = """
            # Metrics

            Prometheus finds these series below `/actuator/prometheus`, beside those of the JVM (`jvm_`, `process_`), of HTTP (`http_server_`) and of the log (`logback_`).
            Names and labels are an interface for dashboards and alerts. [Alerts](runbooks/README.md) are ready to use.

            Clients choose the names of resources, so no series has them as a label, except for the resources that `flom.metrics.resources` names. A histogram has
            `_bucket`, `_count` and `_sum` behind its name, and a gauge `_max` with its greatest recent value. Values *looked up now and then* need a scan of the whole
            table. It runs only if Prometheus scrapes, so they are as old as the previous scrape.

            | series | kind | labels | what it is |
            |---|---|---|---|
            """;

    @Test
    void metricsPageMatchesDeclaredMeters() throws IOException {
        String page = HEAD
                + Arrays.stream(LockMeters.values())
                        .sorted(Comparator.comparing(LockMeters::getName))
                        .map(MetricsPageTest::row)
                        .collect(Collectors.joining());
        GoldenFiles.check(PAGE, page);
    }

    @Test
    void operatingPageNamesEveryObservationKeyAndSpringBootVersion() throws IOException {
        String page = Files.readString(Path.of("src", "docs", "operating.md"));
        assertThat(page)
                .contains("`" + LockTrace.WAIT + "`", "`" + LockTrace.HOLD + "`")
                .contains("<version>" + SpringBootVersion.getVersion() + "</version>");
        for (LockTrace.Key key : LockTrace.Key.values()) {
            assertThat(page).contains("`" + key.asString() + "`");
        }
    }

    /** Returns the name under which Prometheus exposes the meter. */
    public static String series(LockMeters meter) {
        String name = new PrometheusNamingConvention().name(meter.getName(), meter.getType(), meter.getBaseUnit());
        if (meter == LockMeters.BUILD_INFO) {
            return name + "_info";
        }
        // The Prometheus client library adds this suffix when it writes a counter.
        return meter.getType() == Meter.Type.COUNTER && !name.endsWith("_total") ? name + "_total" : name;
    }

    private static String row(LockMeters meter) {
        String labels = Arrays.stream(meter.getKeyNames())
                .map(tag -> "`" + tag.asString() + "`")
                .collect(Collectors.joining(", "));
        String kind = switch (meter.getType()) {
            case COUNTER -> "counter";
            case TIMER -> "histogram";
            default -> "gauge";
        };
        return "| `" + series(meter) + "` | " + kind + " | " + labels + " | " + meter.description() + " |\n";
    }
}
