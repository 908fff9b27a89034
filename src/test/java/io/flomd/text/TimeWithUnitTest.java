package io.flomd.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeWithUnitTest {
    @ParameterizedTest
    @CsvSource({
        "250ms, 250",
        "1.5s, 1500",
        "0.0001s, 1",
        "10m, 600000",
        "2h, 7200000",
        "1d, 86400000",
        "0s, 0",
        "99999999999999999999d, 8639999999999999999913600000"
    })
    void parsesNumberWithUnit(String word, BigDecimal millis) {
        assertThat(TimeWithUnit.millis(word)).isEqualByComparingTo(millis);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "10", "s", ".5s", "5.s", "1.2.3s", "-1s", "+1s", "1 s", "1S", "1w", "1e3s", "١s", "1s "})
    void returnsNullForInvalidDurations(String word) {
        assertThat(TimeWithUnit.millis(word)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1ms", "1500, 1500ms", "90000, 90s", "3600000, 1h", "604800000, 7d"})
    void formatsDurationInLargestExactUnit(long millis, String word) {
        assertThat(TimeWithUnit.of(millis)).isEqualTo(word);
    }
}
