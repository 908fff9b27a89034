package io.flomd.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileDecoderTest {
    private static final List<String> TEXTS = List.of("", "a", "ab", "Name=caf\u00e9 \ud83d\udd12\r\n");

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void decodesAFileByItsByteOrderMark(String encoding) {
        for (String text : TEXTS) {
            assertThat(TextFileDecoder.of(("\uFEFF" + text).getBytes(Charset.forName(encoding))))
                    .isEqualTo(text);
        }
    }

    @Test
    void takesAFileWithoutAMarkForUtf8() {
        for (String text : TEXTS) {
            assertThat(TextFileDecoder.of(text.getBytes(StandardCharsets.UTF_8)))
                    .isEqualTo(text);
        }
    }

    @Test
    void marksDamagedBytesAndDecodesTheRest() {
        assertThat(TextFileDecoder.of("\u00e9 caf\u00e9\nName=a".getBytes(StandardCharsets.ISO_8859_1)))
                .isEqualTo("\uFFFD caf\uFFFD\nName=a");
    }
}
