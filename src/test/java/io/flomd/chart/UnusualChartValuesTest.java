package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks that unusual values never break a template. The chart must either render valid YAML or reject the value with
 * its own message.
 */
@Tag("slow")
class UnusualChartValuesTest {
    static List<ChartValue> values() {
        return ChartValue.all();
    }

    @ParameterizedTest
    @MethodSource("values")
    void emptyValueIsRenderedOrCleanlyRejected(ChartValue value) {
        assertRenderedOrRefused(value, "");
    }

    @ParameterizedTest
    @MethodSource("values")
    void specialCharactersInChartValueNeverProduceBrokenYaml(ChartValue value) {
        assertRenderedOrRefused(value, "a: \"#{ 'b");
    }

    private static void assertRenderedOrRefused(ChartValue value, String text) {
        String[] keys = value.path().split("\\.");
        Object values = text;
        for (int i = keys.length - 1; i >= 0; i--) {
            values = Map.of(keys[i], values);
        }
        try {
            assertThat(Chart.renderValues(JsonMapper.shared().writeValueAsString(values))
                            .plain())
                    .isNotEmpty();
        } catch (RuntimeException refusal) {
            assertThat(refusal.getMessage())
                    .containsAnyOf("values don't meet the specifications of the schema", "execution error at");
        }
    }
}
