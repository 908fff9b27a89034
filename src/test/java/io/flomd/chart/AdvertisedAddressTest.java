package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which address the chart announces in a new release and after an upgrade. */
class AdvertisedAddressTest {
    private static final String HOST_IP = "FLOM_DISCOVERY_ADVERTISED_ADDRESS";

    @ParameterizedTest
    @CsvSource({
        "'', \"\"",
        "interface, \"\"",
        "192.0.2.7, 192.0.2.7",
        "2001:db8::7, 2001:db8::7",
        "a.example.com, a.example.com"
    })
    void announcesChosenAddressWhileNodesUseHostIp(String value, String setting) {
        RenderedChart chart = render(value, "");
        assertThat(config(chart)).contains("advertised-address: " + setting, "listen-address: ${FLOMD_HOST_IP}");
        assertThat(chart.container().getEnv())
                .noneMatch(variable -> variable.getName().equals(HOST_IP));
    }

    @ParameterizedTest
    @CsvSource({
        "hostIP, '', '', hostIP",
        "interface, '', '', interface",
        "interface, '', own, interface",
        "hostIP, interface, '', interface"
    })
    void upgradeChangesAddressOnlyOnRequest(String before, String value, String secret, String after) {
        Object old = Map.of("data", Map.of("application.yml", config(render(before, ""))));
        String more = Yamls.dump(Map.of(
                "global", Map.of("ConfigMap", Map.of("flomd", old)), "tokens", Map.of("existingSecret", secret)));
        assertThat(render(value, more).container().getEnv())
                .isEqualTo(render(after, "").container().getEnv());
    }

    @Test
    void announcesHostIpWhenReleaseMayBeOnlyRendered() {
        assertThat(render("", "tokens: {existingSecret: own}").container().getEnv())
                .anyMatch(variable -> variable.getName().equals(HOST_IP));
    }

    private static RenderedChart render(String address, String more) {
        return Chart.renderValues("cluster: {enabled: true}\ndiscovery: {mode: hostNetwork, advertisedAddress: '"
                + address + "'}\n" + more);
    }

    private static String config(RenderedChart chart) {
        return String.valueOf(chart.named(ConfigMap.class, "flomd").getData().get("application.yml"));
    }
}
