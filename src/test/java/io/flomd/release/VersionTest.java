package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.GoldenFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Every file that repeats the version agrees with pom.xml. {@code -Dgolden=write} copies the version into these files.
 *
 * <p>In each pattern, group 1 is the text before the version, and the rest of the match is the version.
 */
class VersionTest {
    private static final Pattern IN_PAGES_AND_SAMPLES = Pattern.compile(
            "(<artifactId>flomd-[\\w-]+</artifactId>\\s*<version>|io\\.flomd:flomd-[\\w-]+:|its own version, `)"
                    + "\\d[\\w.-]*");

    @ParameterizedTest
    @CsvSource({
        "Dockerfile, (?m)(^ARG VERSION=)\\S+",
        "helm/flomd/Chart.yaml, (?m)(^version: |^appVersion: )\\S+",
        "src/clients/node/package.json, (\"version\": \")[^\"]+"
    })
    void dockerfileChartAndNpmPackageHaveTheProjectVersion(Path file, String pattern) throws IOException {
        check(file, Pattern.compile(pattern), ProjectVersion.read());
    }

    @Test
    void pythonPackageHasTheProjectVersionInPythonNotation() throws IOException {
        check(
                Path.of("src/clients/python/pyproject.toml"),
                Pattern.compile("(?m)(^version = \")[^\"]+"),
                ProjectVersion.read().replace("-SNAPSHOT", ".dev0"));
    }

    @Test
    void documentationAndSampleProjectsUseTheProjectVersion() throws IOException {
        List<Path> checked = new ArrayList<>();
        for (Path file : pagesAndPoms()) {
            if (IN_PAGES_AND_SAMPLES.matcher(Files.readString(file)).find()) {
                check(file, IN_PAGES_AND_SAMPLES, ProjectVersion.read());
                checked.add(file);
            }
        }
        assertThat(checked).contains(Path.of("src/docs/client.md"), Path.of("src/test/sample-client/pom.xml"));
    }

    private static List<Path> pagesAndPoms() throws IOException {
        List<Path> files = new ArrayList<>(List.of(Path.of("README.md")));
        for (String folder : List.of("helm", "src/docs", "src/test")) {
            try (Stream<Path> below = Files.walk(Path.of(folder), 2)) {
                below.filter(file -> file.toString().endsWith(".md") || file.endsWith("pom.xml"))
                        .forEach(files::add);
            }
        }
        return files;
    }

    private static void check(Path file, Pattern pattern, String version) throws IOException {
        String text = Files.readString(file);
        assertThat(text).as("%s", file).containsPattern(pattern);
        GoldenFiles.check(file, pattern.matcher(text).replaceAll(match -> match.group(1) + version));
    }
}
