package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.resource.TextName;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.MessageWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how arbitrary texts are mapped to resource names. */
class TextNameTest {
    private static final int TEXTS = 10_000;
    /** The original FLoM server closes the connection if a request is longer than this. */
    private static final int ORIGINAL_MAX_REQUEST_BYTES = 511;

    private final Occurrences seen = new Occurrences();

    /** These mappings must never change, because clients of other releases and languages lock the same names. */
    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "nightly.sh, /nightly.sh",
                "com.example.ReportJob, /com.example.ReportJob",
                "order-42, /order-42",
                "2nd, /2nd",
                "my job, /my job",
                "t\u00e4glich, /t\u00e4glich",
                "prod/db, /prod%2Fdb",
                "C:\\data, /C:%5Cdata",
                "100%, /100%25",
                "x[1], /x[1]",
                "_s_x[1], /_s_x[1]",
                "a\u0085b, /a%C2%85b",
                "a\u007fb, /a%7Fb",
                "\ud834, /%ED%A0%B4",
                "\udd1e\ud834, /%ED%B4%9E%ED%A0%B4",
                "\ud834\udd1e, /\ud834\udd1e",
                "https://example.com/a?b=c, /https:%2F%2Fexample.com%2Fa?b=c",
                "/a/, /%2Fa%2F",
                "/, /%2F",
            })
    void convertsArbitraryTextToValidLockName(String text, String name) {
        assertThat(TextName.of(text).text()).isEqualTo(name);
        assertThat(TextName.of("a\nb\0").text()).isEqualTo("/a%0Ab%00");
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "X9", "_RESOURCE", "/backup", "/data/customers/7", "/a b%2F[1]\u00e9", "/a\tb"})
    void doesNotEscapeTextThatIsAlreadyASimpleNameOrPath(String text) {
        assertThat(TextName.of(text)).isEqualTo(ResourceName.of(text));
    }

    @Test
    void escapesSlashAndPercentSignWithinPathSegments() {
        assertThat(TextName.path(List.of("jobs", "a/b", "100%")).text()).isEqualTo("/jobs/a%2Fb/100%25");
        assertThat(TextName.path(List.of("a")).text()).isEqualTo("/a");
        assertThat(TextName.path(List.of("jobs", "-".repeat(300))).text())
                .startsWith("/jobs/" + "-".repeat(128) + "%~")
                .hasSize(TextName.MAX_BYTES);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TextName.path(List.of("jobs", "")))
                .withMessageContaining("must not have an empty level");
        TextName.path(List.of("-".repeat(132), "a"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TextName.path(List.of("-".repeat(133), "a")))
                .withMessageEndingWith("has 135 bytes, but the limit is 134");
    }

    @Test
    void truncatesLongTextAndAppendsItsHash() {
        assertThat(name("-", 199)).isEqualTo("/" + "-".repeat(199));
        assertThat(name("-", 200))
                .isEqualTo(
                        "/" + "-".repeat(133) + "%~32fa4cec7dc9419d17f668c28812c749641e4b6364c2f02de8a671720cf9f96b");
        assertThat(name("\u00e4-", 99))
                .startsWith("/" + "\u00e4-".repeat(44) + "%~")
                .hasSize(1 + 88 + 2 + 64);
        assertThat(name("/", 200))
                .isEqualTo(
                        "/" + "%2F".repeat(44) + "%~9e76bcfd36ac063642f8352596366c36ffa4383c6865febd8d0139b9c514cca0");
        assertThat(name("\ud834\udd1e", 50))
                .isEqualTo("/" + "\ud834\udd1e".repeat(33)
                        + "%~3dada6674e0d33315ba8bff28f3f9fa5aaae13499f189f73cfcd5f599cd09c76");
    }

    private static String name(String part, int times) {
        return TextName.of(part.repeat(times)).text();
    }

    @Test
    void rejectsEmptyLockName() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LockRequest.ofText(""))
                .withMessage("the name of a lock must not be empty");
    }

    @Test
    void suggestsAlternativeFactoryMethodWhenNameIsInvalid() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LockRequest.of("order-42"))
                .withMessageStartingWith("'order-42' is not a resource name")
                .withMessageEndingWith("; use LockRequest.ofText to name a lock with arbitrary text");
    }

    @Test
    void convertsArbitraryStringsToValidLockNamesWithoutCollisions() {
        Seeds.checkEach(3, random -> {
            Map<ResourceName, String> texts = new HashMap<>();
            for (String text : RandomLockNames.texts(random, TEXTS)) {
                ResourceName name = TextName.of(text);
                assertThat(ResourceName.ofBytes(name.toBytes())).isEqualTo(name);
                assertThat(name.type()).isIn(ResourceType.SIMPLE, ResourceType.HIERARCHICAL);
                seen.note(name.text().equals(text) ? "unchanged" : "converted");
                if (!name.text().equals(text)) {
                    assertThat(name.levels()).isEqualTo(1);
                    assertThat(name.toBytes()).hasSizeLessThanOrEqualTo(TextName.MAX_BYTES);
                }
                String other = texts.put(name, text);
                assertThat(other == null || other.startsWith("/") || text.startsWith("/"))
                        .as("'%s' and '%s' are different locks", other, text)
                        .isTrue();
            }
        });
        seen.require("unchanged", "converted");
    }

    @Test
    void longestNameFitsInOneProtocolMessage() {
        FlomMessage.LockRequest longest = new FlomMessage.LockRequest(
                "5f0c1e2d3b4a59687766554433221100",
                TextName.of("-".repeat(TextName.MAX_BYTES)).bytesAsText(),
                5,
                true,
                1,
                true,
                Integer.MAX_VALUE,
                true);
        assertThat(MessageWriter.encode(longest)).hasSizeLessThanOrEqualTo(ORIGINAL_MAX_REQUEST_BYTES);
    }
}
