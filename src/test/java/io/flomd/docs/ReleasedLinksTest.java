package io.flomd.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Checks that the manual keeps the pages and headings that released alerts, messages and packages name. */
class ReleasedLinksTest {
    @ParameterizedTest
    @CsvFileSource(resources = "/docs/released-links.txt")
    void releasedLinkStillHasItsTarget(String link) {
        String[] parts = link.split("#", 2);
        Path page = Path.of(parts[0]);
        assertThat(page).isRegularFile();
        if (parts.length == 2) {
            assertThat(DocPage.of(page).anchors()).contains(parts[1]);
        }
    }
}
