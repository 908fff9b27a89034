package io.flomd.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SemaphoreNameTest {
    /** The hashes were computed with sha256sum. These names must never change. */
    @ParameterizedTest
    @CsvSource({
        "licences, licences[2]",
        "/licences, licences[2]",
        "etl_pool, etlpool0xbda5e171176f7c74[2]",
        "etl-pool, etlpool0x179d7852d53e8a3b[2]",
        "/teams/red, teamsred0xe555730b40bbbd79[2]",
        "2nd, nd0xc21365c7ea5b3c9d[2]",
        "4711, s0xde650d61f5bd166a[2]",
        "/, s0x40ac38fa867107d7[2]",
        "t\u00e4glich, tglich0xc6c7b54b59635035[2]",
    })
    void derivesStableSemaphoreNameFromArbitraryText(String text, String name) {
        assertThat(ResourceName.ofSemaphore(text, 2)).isEqualTo(ResourceName.of(name));
        assertThat(ResourceKind.SEMAPHORE.nameOf(text + "[2]")).isEqualTo(ResourceName.of(name));
    }

    @Test
    void shortensLongSemaphoreNamesAndKeepsThemDistinct() {
        String beginning = "x-".repeat(500);
        ResourceName name = ResourceName.ofSemaphore(beginning + "a", Integer.MAX_VALUE);
        assertThat(name.toBytes()).hasSizeLessThan(TextName.MAX_BYTES);
        assertThat(name).isNotEqualTo(ResourceName.ofSemaphore(beginning + "b", Integer.MAX_VALUE));
    }

    @Test
    void rejectsEmptyNameAndNonPositivePermits() {
        assertThatIllegalArgumentException().isThrownBy(() -> ResourceName.ofSemaphore("", 1));
        assertThatIllegalArgumentException().isThrownBy(() -> ResourceName.ofSemaphore("a", 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"etl_pool", "teams/red", "db.example.com", "licences"})
    void treatsNameWithBracketedNumberAsSemaphore(String text) {
        String input = text + "[2]";
        assertThat(UserInputName.mistake(input)).isNull();
        assertThat(UserInputName.of(input)).isEqualTo(ResourceName.ofSemaphore(text, 2));
        assertThat(UserInputName.semaphoreInsteadOf(input)).isNull();
        assertThat(UserInputName.of("/" + input).type()).isEqualTo(ResourceType.HIERARCHICAL);
        assertThat(UserInputName.semaphoreInsteadOf("/" + input)).isEqualTo(input);
    }

    @ParameterizedTest
    @ValueSource(strings = {"[2]", "a [2]", "a[2][3]", "a]b[2]", "a-b[0]", "a-b[-1]", "a-b[2147483648]", "_s_a-b[1]"})
    void rejectsMalformedSemaphoreName(String input) {
        assertThat(UserInputName.mistake(input)).isNotNull();
        assertThat(UserInputName.semaphoreInsteadOf("/" + input)).isNull();
    }
}
