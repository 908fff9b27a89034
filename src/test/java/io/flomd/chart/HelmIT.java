package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.chart.HelmCommand.Run;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the chart with the real {@code helm} command, because the other tests use Helm as a library. */
@Tag("system")
@Tag("together")
class HelmIT {
    private static final String CHART = Chart.DIRECTORY.toString();
    /** These Secrets are not compared, because each rendering generates new random values. */
    private static final List<String> RANDOM = List.of("Secret/flomd-tokens", "Secret/flomd-nodes");

    @TempDir
    private Path folder;

    private HelmCommand command;

    static List<String> modes() {
        return Chart.modes();
    }

    @BeforeEach
    void find() {
        SystemRequirements.requirePrograms("helm");
        command = new HelmCommand(folder);
    }

    @ParameterizedTest
    @MethodSource("modes")
    void helmCliAndJavaLibraryRenderIdenticalManifests(String mode) throws IOException {
        String values = Files.writeString(folder.resolve("values.yaml"), Chart.values(mode))
                .toString();
        succeed("lint", "--strict", CHART, "-f", values);
        succeed("install", Chart.RELEASE, CHART, "-n", Chart.NAMESPACE, "--dry-run=client", "-f", values);
        Map<String, Map<String, Object>> objects = template(CHART, "-f", values).plain();
        Map<String, Map<String, Object>> ofLibrary = Chart.render(mode).plain();
        RANDOM.forEach(objects::remove);
        assertThat(objects)
                .allSatisfy((name, object) -> assertThat(object).isEqualTo(ofLibrary.get(name)))
                .hasSizeGreaterThanOrEqualTo(ofLibrary.size() - RANDOM.size());
    }

    /** The parent chart leaves some values empty and sets a global registry. */
    @Test
    void worksAsASubchart() throws IOException {
        Path charts = Files.createDirectories(folder.resolve("platform/charts"));
        succeed("package", CHART, "-d", charts.toString());
        String version = String.valueOf(
                Yamls.load(Chart.read(Chart.DIRECTORY.resolve("Chart.yaml"))).get("version"));
        Files.writeString(folder.resolve("platform/Chart.yaml"), """
                apiVersion: v2
                name: platform
                version: 1.0.0
                dependencies:
                  - {name: flomd, version: %s, condition: flomd.enabled}
                """.formatted(version));
        Files.writeString(folder.resolve("platform/values.yaml"), """
                flomd: {enabled: true, config: , service: , affinity: }
                global: {imageRegistry: mirror.example}
                """);
        String platform = folder.resolve("platform").toString();
        assertThat(template(platform).container().getImage()).isEqualTo("mirror.example/flomd:" + version);
        assertThat(template(platform, "--set", "flomd.enabled=false").plain()).isEmpty();
    }

    private RenderedChart template(String chart, String... options) {
        List<String> arguments = new ArrayList<>(
                List.of("template", Chart.RELEASE, chart, "-n", Chart.NAMESPACE, "--kube-version", Chart.KUBERNETES));
        arguments.addAll(List.of(options));
        return new RenderedChart(succeed(arguments.toArray(String[]::new)));
    }

    private String succeed(String... arguments) {
        Run run = command.helm(arguments);
        assertThat(run.status()).as(run.output()).isZero();
        return run.output();
    }
}
