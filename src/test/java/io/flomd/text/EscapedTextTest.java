package io.flomd.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EscapedTextTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "backup", "/a/b c", "_t_%Y[1]", "Zürich", "日本", "\uD83D\uDE00", "\"<>&'"})
    void leavesPrintableTextUnchanged(String text) {
        assertThat(EscapedText.isPlain(text)).isTrue();
        assertThat(EscapedText.of(text)).isSameAs(text);
    }

    @Test
    void escapesUnprintableCharacters() {
        assertThat(EscapedText.of("a\r\n\tb")).isEqualTo("a\\r\\n\\tb");
        assertThat(EscapedText.of("a\u001b[2J\u0000\u007f")).isEqualTo("a\\u001b[2J\\u0000\\u007f");
        assertThat(EscapedText.of("\u009b31m\u0085")).isEqualTo("\\u009b31m\\u0085");
        assertThat(EscapedText.of("a\u202eb\u2066\u200b\ufeff")).isEqualTo("a\\u202eb\\u2066\\u200b\\ufeff");
        assertThat(EscapedText.of("\u2028\u2029")).isEqualTo("\\u2028\\u2029");
        assertThat(EscapedText.of("\ud800x")).isEqualTo("\\ud800x");
        assertThat(EscapedText.of("\udb40\udc01")).isEqualTo("\\udb40\\udc01");
    }

    @Test
    void escapesBackslashSoThatItCannotBeMistakenForEscapedNewline() {
        assertThat(EscapedText.of("a\nb")).isNotEqualTo(EscapedText.of("a\\nb"));
        assertThat(EscapedText.of("a\\nb")).isEqualTo("a\\\\nb");
    }

    @Test
    void outputIsPrintableForEveryCodePoint() {
        for (int c = 0; c <= Character.MAX_CODE_POINT; c++) {
            String shown = EscapedText.of(new String(Character.toChars(c)));
            assertThat(shown.codePoints().noneMatch(EscapedText::isUnprintable))
                    .as("%x", c)
                    .isTrue();
        }
    }
}
