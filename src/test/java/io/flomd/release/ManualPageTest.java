package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.GoldenFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ManualPageTest {
    @Test
    void manPageIsUpToDateWithItsMarkdownSource() throws IOException {
        String page = ManualPage.of(Files.readString(Path.of("src", "docs", "flom.md")));
        GoldenFiles.check(Path.of("src", "main", "man", "flom.1"), page);
    }

    @Test
    void escapesTextThatRoffWouldInterpret() {
        String page = ManualPage.of(
                "# a(1)\n\nDo it.\n\n```\na\n```\n\n.profile `.b` \\n\n'x'\n\n```\n.c\n```\n\n| option | default | meaning |\n|---|---|---|\n| `-o, --of=N` | 1 | .d |\n");
        assertThat(page)
                .contains(".SH NAME\na \\- do it\n.SH SYNOPSIS\n")
                .contains("\n\\&.profile \\fB.b\\fR \\en\n\\&'x'\n")
                .contains("\n.EX\n\\&.c\n.EE\n")
                .contains("\n.TP\n\\fB\\-o, \\-\\-of=N\\fR\n\\&.d (default: 1)\n");
    }
}
