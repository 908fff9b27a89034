package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.marcnuri.helm.DryRun;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Renders the project's chart with the Helm library, as a release named {@code flomd} in the namespace {@code locking}.
 * A <i>mode</i> is a set of values: either the defaults, or one of the files in the chart's examples directory.
 *
 * <p>The library differs from the helm command in two ways, so this class renders a modified copy of the chart. First,
 * the library omits hooks from its output. The copy renames the hook annotation, and the name is restored after
 * rendering. Second, the library's {@code lookup} function would query the user's real cluster. The copy reads existing
 * objects from the value {@code global.KIND.NAME} instead, where an empty name stands for the list of all objects of
 * that kind.
 */
final class Chart {
    static final Path DIRECTORY = Path.of("helm", "flomd");
    static final String RELEASE = "flomd";
    static final String NAMESPACE = "locking";

    static final String KUBERNETES = "1.34.0";

    /** The mode that uses only the chart's default values. */
    static final String DEFAULT = "default";

    private static final String HOOK = "helm.sh/hook";
    private static final String NO_HOOK = "helm.sh/no-hook";
    private static final String LOOKUP = "lookup \"\\S+\" (\\S+) \\$?\\.Release\\.Namespace ([^\\s)]+)";
    private static final String FROM_VALUES =
            "get (get (\\$.Values.global | default dict) $1 | default dict) $2 | default dict";
    private static final Path EXAMPLES = DIRECTORY.resolve("examples");
    private static final Map<String, RenderedChart> BY_MODE = new ConcurrentHashMap<>();

    private Chart() {}

    /** Returns {@link #DEFAULT}, followed by the names of the example files in alphabetical order. */
    static List<String> modes() {
        List<String> modes = new ArrayList<>(List.of(DEFAULT));
        try (Stream<Path> files = Files.list(EXAMPLES)) {
            files.map(file -> file.getFileName().toString().replace(".yaml", ""))
                    .sorted()
                    .forEach(modes::add);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return modes;
    }

    /** Returns the values of a mode as YAML. */
    static String values(String mode) {
        return mode.equals(DEFAULT) ? "{}\n" : read(EXAMPLES.resolve(mode + ".yaml"));
    }

    /** Renders the chart in this mode, and caches the result. */
    static RenderedChart render(String mode) {
        return BY_MODE.computeIfAbsent(mode, absent -> renderValues(values(absent)));
    }

    /**
     * Renders the chart with these values.
     *
     * @throws RuntimeException with Helm's message if the values are rejected
     */
    static RenderedChart renderValues(String yaml) {
        String manifest = withValues(
                yaml,
                file -> new Helm(ForTemplate.COPY)
                        .template()
                        .withName(RELEASE)
                        .withNamespace(NAMESPACE)
                        .withKubeVersion(KUBERNETES)
                        .withValuesFile(file)
                        .call());
        return new RenderedChart(manifest.replace(NO_HOOK, HOOK));
    }

    /** Returns the output of a client-side dry run of {@code helm install}, which includes the notes. */
    static String install(String yaml) {
        return withValues(
                yaml,
                file -> new Helm(DIRECTORY)
                        .install()
                        .clientOnly()
                        .dryRun()
                        .withDryRunOption(DryRun.CLIENT)
                        .withName(RELEASE)
                        .withNamespace(NAMESPACE)
                        .withKubeVersion(KUBERNETES)
                        .withValuesFile(file)
                        .call()
                        .getOutput());
    }

    /** Runs {@code helm lint --strict} on a copy of the chart. */
    static LintResult lint(Path copy) {
        return new Helm(copy).lint().strict().call();
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies the files of the chart into this directory. */
    static void copyTo(Path directory) {
        try (Stream<Path> files = Files.walk(DIRECTORY)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = directory.resolve(DIRECTORY.relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class ForTemplate {
        static final Path COPY = make();

        private static Path make() {
            try {
                Path target = Files.createDirectories(Path.of("target"));
                Path copy = Files.createTempDirectory(target.toAbsolutePath(), "chart");
                copyTo(copy);
                try (Stream<Path> templates = Files.walk(copy.resolve("templates"))) {
                    for (Path template : templates.filter(Files::isRegularFile).toList()) {
                        String text = read(template).replace(HOOK, NO_HOOK).replaceAll(LOOKUP, FROM_VALUES);
                        assertThat(text).as("%s asks a cluster", template).doesNotContain("lookup ");
                        Files.writeString(template, text);
                    }
                }
                return copy;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private interface WithFile<T> {
        T apply(Path file);
    }

    private static <T> T withValues(String yaml, WithFile<T> use) {
        try {
            Path file = Files.createTempFile("values", ".yaml");
            try {
                Files.writeString(file, yaml);
                return use.apply(file);
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
