package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.Host;
import io.flomd.network.NetworkNamespaces;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the host networking examples on a host whose clients are not in the network of its host IP. */
@Tag("system")
@Tag("release")
class SecondNetworkIT {
    @TempDir
    private Path root;

    private NetworkNamespaces networks;
    private Host client;

    @BeforeEach
    void createClient() {
        SystemRequirements.requireNamespaces("ip", "ss", "sysctl");
        networks = new NetworkNamespaces();
        client = networks.host("client");
    }

    @AfterEach
    void removeClient() {
        if (networks != null) {
            networks.close();
        }
    }

    @Test
    void clientConnectsToInterfaceThatItsQueryReached() throws IOException {
        try (PodsOnHosts pods = start("host-network-persistent")) {
            pods.awaitClients();
            assertThat(connectionsOfJob()).contains("10.80.0.1");
        }
    }

    /** The certificate or the firewall of such an installation may allow no other address. */
    @Test
    void routedClientConnectsToHostIpWhenValuesSelectNoAddress() throws IOException {
        try (PodsOnHosts pods = start("host-network")) {
            client.defaultRoute("via", "10.80.0.1");
            assertThat(connectionsOfJob()).contains(pods.addresses()).doesNotContain("10.80.0.1");
        }
    }

    @Test
    void clientWithoutRouteToHostIpConnectsToSourceOfReply() throws IOException {
        try (PodsOnHosts pods = start("host-network")) {
            assertThat(connectionsOfJob()).contains("10.80.0.1").doesNotContain(pods.addresses());
        }
    }

    private PodsOnHosts start(String example) throws IOException {
        RenderedChart chart = Chart.renderValues(Chart.values(example).replace("eth0", "eth1"));
        return new PodsOnHosts(
                chart, root, Map.of(), host -> host.connect("eth1", "10.80.0.1/24", client, "eth0", "10.80.0.2/24"));
    }

    private String connectionsOfJob() {
        return client.run(PodsOnHosts.flom("-A 239.255.0.1 --service-name=locks.example.com -r /first", "ss -Htn"));
    }
}
