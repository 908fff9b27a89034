package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which address the chart announces to the clients. */
class AdvertisedAddressTest {
    private static final String HOST_IP = "FLOM_DISCOVERY_ADVERTISED_ADDRESS";

    @ParameterizedTest
    @CsvSource({"interface, \"\"", "192.0.2.7, 192.0.2.7", "2001:db8::7, 2001:db8::7", "a.example.com, a.example.com"})
    void announcesChosenAddressWhileNodesUseHostIp(String value, String setting) {
        RenderedChart chart = render(value);
        assertThat(config(chart)).contains("advertised-address: " + setting, "listen-address: ${FLOMD_HOST_IP}");
        assertThat(chart.container().getEnv())
                .noneMatch(variable -> variable.getName().equals(HOST_IP));
    }

    /** Values that select no address may come from an earlier release, whose clients may reach only the host IP. */
    @ParameterizedTest
    @ValueSource(strings = {"", "hostIP"})
    void announcesHostIpUnlessAnotherAddressIsChosen(String value) {
        RenderedChart chart = render(value);
        assertThat(config(chart)).contains("listen-address: ${" + HOST_IP + "}").doesNotContain("advertised-address");
        assertThat(chart.container().getEnv())
                .anyMatch(variable -> variable.getName().equals(HOST_IP));
    }

    private static RenderedChart render(String address) {
        return Chart.renderValues(
                "cluster: {enabled: true}\ndiscovery: {mode: hostNetwork, advertisedAddress: '" + address + "'}");
    }

    private static String config(RenderedChart chart) {
        return String.valueOf(chart.named(ConfigMap.class, "flomd").getData().get("application.yml"));
    }
}
