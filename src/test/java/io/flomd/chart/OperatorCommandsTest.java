package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Holds the commands that pages give for Kubernetes to what {@code operate-kubernetes.sh} found when it ran them, and
 * that script to the pages.
 */
class OperatorCommandsTest {
    private static final Path PAGES = Path.of("src", "docs");
    private static final Pattern STEP = Pattern.compile("(?m)^(?:step '[^']+'|block) (\\S+) '([^']+)'");

    private final List<String> commands = commands();

    private static List<String> commands() {
        try (Stream<Path> files = Files.walk(PAGES)) {
            return Stream.concat(
                            files.filter(file -> file.toString().endsWith(".md")),
                            Stream.of(Chart.DIRECTORY.resolve("README.md"), Path.of("README.md")))
                    .flatMap(page -> PageBlocks.of(page).stream())
                    .map(block -> block.replace("\\\n", ""))
                    .filter(block -> block.contains("helm ") || block.contains("kubectl "))
                    .toList();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void theScriptFindsItsCommandsOnThePages() {
        List<MatchResult> steps = STEP.matcher(Chart.read(Path.of("src/test/scripts/operate-kubernetes.sh")))
                .results()
                .toList();
        assertThat(steps)
                .hasSizeGreaterThan(10)
                .allSatisfy(step -> assertThat(PageBlocks.with(step.group(2), Path.of(step.group(1))))
                        .isNotEmpty());
    }

    /** The chart's own version is the tag of no image. */
    @Test
    void whoeverNamesAnImageNamesItsTag() {
        assertThat(commands.stream().flatMap(String::lines).filter(line -> line.contains("image.repository=")))
                .hasSizeGreaterThan(3)
                .allMatch(line -> line.contains("--set-string image.tag="));
    }

    /** Helm keeps the tag of the earlier release, and would start that again. */
    @Test
    void whoeverLeavesAnEarlierReleaseNamesTheNextTag() {
        assertThat(commands)
                .filteredOn(block -> block.contains("delete deployment") && block.contains("helm upgrade"))
                .isNotEmpty()
                .allMatch(block -> block.contains("image.tag=NEW-TAG"));
    }

    /** Helm returns before there is a pod, and the test fails without one. */
    @Test
    void aTestWaitsForTheInstallation() {
        assertThat(commands)
                .filteredOn(block -> block.contains("helm install") && block.contains("helm test"))
                .isNotEmpty()
                .allMatch(block -> block.contains(" --wait "));
    }

    /** With {@code --wait} Helm 4.1 returns while pods still run. */
    @Test
    void theEndOfPodsIsAwaitedWithoutHelm() {
        assertThat(commands)
                .filteredOn(block -> block.contains("helm uninstall"))
                .isNotEmpty()
                .allMatch(block -> block.contains("kubectl wait --for=delete pod"));
    }

    /** Helm 4 refuses each later upgrade, because the number of pods is no longer its own. */
    @Test
    void onlyHelmChangesWhatIsItsOwn() {
        assertThat(commands).noneMatch(block -> block.contains("kubectl scale"));
    }
}
