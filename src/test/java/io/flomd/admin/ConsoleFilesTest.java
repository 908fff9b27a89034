package io.flomd.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that all files that the console loads are in the jar, and that the page's security policy accepts them. */
class ConsoleFilesTest {
    private static final Path ROOT = Path.of("src", "main", "resources", "static");
    private static final Pattern LOADED =
            Pattern.compile("(?:from|import|src=|<link[^>]* href=)\\s*['\"]([^'\"]+)['\"]");
    private static final Pattern REFUSED = Pattern.compile("\\beval\\(|new Function\\(|<style|\\sstyle=|\\son\\w+=\"");
    private static final Pattern ELSEWHERE = Pattern.compile("https?://(?!www\\.w3\\.org/)");

    static List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(ROOT)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void consoleLoadsOnlyFilesThatAreInTheJar(Path file) throws IOException {
        String text = Files.readString(file);
        for (MatchResult loaded : LOADED.matcher(text).results().toList()) {
            String place = URI.create("/" + ROOT.relativize(file))
                    .resolve(loaded.group(1))
                    .getPath();
            assertThat(List.of("static", "META-INF/resources"))
                    .as("%s loads %s", file, loaded.group(1))
                    .anyMatch(root -> getClass().getResource("/" + root + place) != null);
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void consoleFilesComplyWithContentSecurityPolicy(Path file) throws IOException {
        String text = Files.readString(file);
        assertThat(REFUSED.matcher(text).results().map(MatchResult::group)).isEmpty();
        assertThat(ELSEWHERE.matcher(text).results().map(MatchResult::group)).isEmpty();
    }
}
