package io.flomd.chart;

import io.flomd.testing.GoldenFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the rendered objects of each mode with a golden file, so that changes to the chart can be reviewed as a
 * diff.
 *
 * <p>To keep the files short, only the default mode lists every object and the common labels. Other modes list the
 * objects that differ from the default. Only the {@code monitored} mode lists the alerts in full. Run with
 * {@code -Dgolden=write} to regenerate the files.
 */
class ChartGoldenTest {
    private static final Path DIRECTORY = Path.of("src", "test", "resources", "chart", "golden");

    private static final Set<String> RANDOM = Set.of("operator-token", "secret");
    private static final Set<String> ALERT = Set.of("alert", "expr");
    private static final Set<String> LABELS = Set.of(
            "helm.sh/chart",
            "app.kubernetes.io/name",
            "app.kubernetes.io/instance",
            "app.kubernetes.io/version",
            "app.kubernetes.io/managed-by");

    static List<String> modes() {
        return Chart.modes();
    }

    @ParameterizedTest
    @MethodSource("modes")
    void renderedObjectsMatchTheGoldenFile(String mode) throws IOException {
        Map<String, Map<String, Object>> ofDefault = Chart.render(Chart.DEFAULT).plain();
        StringBuilder golden = new StringBuilder();
        Chart.render(mode).plain().forEach((name, object) -> {
            Map<String, Object> shown = shortened(mode, object);
            if (mode.equals(Chart.DEFAULT) || !shown.equals(shortened(mode, ofDefault.getOrDefault(name, Map.of())))) {
                golden.append("---\n").append(Yamls.dump(shown));
            }
        });
        String version = String.valueOf(
                Yamls.load(Chart.read(Chart.DIRECTORY.resolve("Chart.yaml"))).get("version"));
        GoldenFiles.check(DIRECTORY.resolve(mode + ".yaml"), golden.toString().replace(version, "VERSION"));
    }

    /**
     * Returns a copy of the object for the golden file, with placeholders for embedded files, random values and
     * checksums.
     */
    private static Map<String, Object> shortened(String mode, Map<String, Object> object) {
        Map<String, Object> copy = new LinkedHashMap<>();
        boolean alert = object.containsKey("alert") && !mode.equals("monitored");
        boolean labels = object.containsKey("helm.sh/chart") && !mode.equals(Chart.DEFAULT);
        object.forEach((key, value) -> {
            boolean left = (alert && !ALERT.contains(key)) || (labels && LABELS.contains(key));
            if (!left) {
                copy.put(key, shortened(mode, key, value));
            }
        });
        return copy;
    }

    private static Object shortened(String mode, String key, Object value) {
        if (key.startsWith("checksum/")) {
            return "CHECKSUM";
        }
        if (value instanceof String && RANDOM.contains(key)) {
            return "RANDOM";
        }
        if (value instanceof Map) {
            return shortened(mode, Yamls.map(value));
        }
        if (value instanceof List) {
            return Yamls.list(value).stream()
                    .map(each -> shortened(mode, "", each))
                    .toList();
        }
        if (value instanceof String text) {
            return text.replace(Chart.read(Chart.DIRECTORY.resolve("files/dashboard.json")), "files/dashboard.json\n")
                    .replace(Chart.read(Chart.DIRECTORY.resolve("files/helm-test.sh")), "files/helm-test.sh\n")
                    .replace(
                            Chart.read(Chart.DIRECTORY.resolve("files/await-majority.sh")),
                            "files/await-majority.sh\n");
        }
        return value;
    }
}
