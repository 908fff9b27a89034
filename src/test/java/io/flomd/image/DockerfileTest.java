package io.flomd.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the Dockerfile agrees with the rest of the project and works with common builders. */
class DockerfileTest {
    @Test
    void defaultImageVersionMatchesPomVersion() throws IOException {
        String project = first("<artifactId>flomd</artifactId>\\s*<version>([^<]+)</version>", "pom.xml");
        assertThat(first("(?m)^ARG VERSION=(\\S+)$", "Dockerfile")).isEqualTo(project);
    }

    /** A tag without a distribution moves to each new release of Ubuntu, whose tools can behave differently. */
    @Test
    void baseImagesNameTheirDistribution() throws IOException {
        assertThat(Files.readAllLines(Path.of("Dockerfile")))
                .filteredOn(line -> line.matches("ARG \\w+_IMAGE=.*"))
                .isNotEmpty()
                .allMatch(line -> line.endsWith("-noble"));
    }

    @Test
    void runsAsNumericUser() throws IOException {
        assertThat(first("(?m)^USER (\\S+)$", "Dockerfile")).isEqualTo("10001:10001");
    }

    /**
     * Docker's legacy builder does not set the platform arguments. It also rejects an empty platform and any syntax
     * that is specific to BuildKit.
     */
    @Test
    void avoidsSyntaxThatRequiresBuildKit() throws IOException {
        assertThat(Files.readString(Path.of("Dockerfile")))
                .doesNotContainPattern("\\$\\{?(BUILD|TARGET)(PLATFORM|OS|ARCH|VARIANT)")
                .doesNotContainPattern("--(mount|chmod|link|parents|exclude|network)\\b|<<");
    }

    @Test
    void scriptsKeepLineEndingsWhenCheckedOutWithAutocrlf(@TempDir Path folder) throws Exception {
        Files.copy(Path.of(".gitattributes"), folder.resolve(".gitattributes"));
        Path script = Files.copy(Path.of("src/main/scripts/flomd"), folder.resolve("flomd"));
        String checkout = "git init -q && git add . && rm flomd && git -c core.autocrlf=true checkout-index flomd";
        ProcessBuilder git = new ProcessBuilder("sh", "-c", "command -v git >/dev/null || exit 77; " + checkout);
        git.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        int status = git.directory(folder.toFile()).start().waitFor();
        assumeTrue(status != 77, "git is not installed");
        assertThat(status).isZero();
        assertThat(Files.readString(script)).startsWith("#!").doesNotContain("\r");
    }

    private static String first(String pattern, String file) throws IOException {
        Matcher matcher = Pattern.compile(pattern).matcher(Files.readString(Path.of(file)));
        assertThat(matcher.find()).as(pattern + " in " + file).isTrue();
        return matcher.group(1);
    }
}
