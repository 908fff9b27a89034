package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.SystemRequirements;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests multicast discovery between hosts. */
@Tag("system")
@Tag("together")
class DiscoveryNetworkIT {
    private static final String GROUP = "239.255.0.1";
    private static final int PORT = 28_015;

    private final NetworkNamespaces networks = new NetworkNamespaces();

    @BeforeEach
    void requireSystem() {
        SystemRequirements.requireNamespaces("ip", "kill", "ss", "sysctl");
    }

    @AfterEach
    void remove() {
        networks.close();
        assertThat(NetworkNamespaces.leftOver()).isEmpty();
    }

    @Test
    void clientsOnThreeHostsDiscoverServer() {
        Switch lan = networks.network("lan");
        Host one = host(lan, "one", "10.77.0.1");
        Host two = host(lan, "two", "10.77.0.2");
        Host three = host(lan, "three", "10.77.0.3");
        start(one, "flom.daemon.unicast-address=0.0.0.0");
        for (Host client : new Host[] {one, two, three}) {
            FoundServer found = FoundServer.search(client, GROUP, PORT);
            assertThat(found.host()).isEqualTo("10.77.0.1");
            found.lockFrom(client);
        }
    }

    @Test
    void clientsOnThreeHostsDiscoverServerOverIpv6() {
        Switch lan = networks.network("lan");
        Host one = host(lan, "one", "10.77.0.1");
        Host two = host(lan, "two", "10.77.0.2");
        Host three = host(lan, "three", "10.77.0.3");
        start(one, "flom.daemon.unicast-address=::", "flom.daemon.multicast-address=ff15::f10d");
        for (Host client : new Host[] {one, two, three}) {
            FoundServer found = FoundServer.search(client, "ff15::f10d", PORT, "eth0");
            assertThat(found.host()).startsWith("fd77:0:0:0:0:0:0:1");
            found.lockFrom(client);
        }
    }

    @ParameterizedTest
    @CsvSource({"239.255.0.1, 0.0.0.0", "ff15::f10d, ::"})
    void clientAndServerUseInterfacesWithoutMulticastFlag(String group, String listenAddress) {
        Switch lan = networks.network("lan");
        Host server = host(lan, "one", "10.77.0.1");
        Host client = host(lan, "two", "10.77.0.2");
        client.plug(networks.network("containers"), "docker0", "172.17.0.1/16", "fd17::1/64");
        server.run("ip", "link", "set", "eth0", "multicast", "off");
        client.run("ip", "link", "set", "eth0", "multicast", "off");
        start(server, "flom.daemon.unicast-address=" + listenAddress, "flom.daemon.multicast-address=" + group);
        FoundServer found = FoundServer.search(client, group, PORT);
        assertThat(found.host()).isIn("10.77.0.1", "fd77:0:0:0:0:0:0:1");
        found.lockFrom(client);
    }

    @ParameterizedTest
    @CsvSource({"2, 500", "7, 300"})
    void clientGivesUpAfterConfiguredAttemptsWhenNoServerAnswers(int attempts, int timeoutMillis) {
        Switch lan = networks.network("lan");
        Host client = host(lan, "one", "10.77.0.1");
        double expectedMillis = (double) attempts * timeoutMillis;
        double leastMillis = Double.MAX_VALUE;
        // Use the fastest of several runs. Load on the machine delays only some runs, whereas a client that made too
        // many attempts would be slow in every run.
        for (int i = 0; i < 5 && leastMillis > 1.1 * expectedMillis; i++) {
            FoundServer found = FoundServer.search(client, GROUP, PORT, attempts, timeoutMillis, 1);
            assertThat(found.host()).isEmpty();
            leastMillis = Math.min(leastMillis, found.millis());
        }
        assertThat(leastMillis).isBetween(0.9 * expectedMillis, 1.1 * expectedMillis);
    }

    @Test
    @Tag("release")
    void onlyLocalClientsDiscoverServerThatListensOnLoopback() {
        Switch lan = networks.network("lan");
        Host one = host(lan, "one", "10.77.0.1");
        Host two = host(lan, "two", "10.77.0.2");
        start(one);
        FoundServer found = FoundServer.search(one, GROUP, PORT);
        assertThat(found.host()).isEqualTo("127.0.0.1");
        found.lockFrom(one);
        assertThat(FoundServer.search(two, GROUP, PORT).host()).isEmpty();
    }

    @Test
    @Tag("release")
    void clientUsesAdvertisedAddressInsteadOfSourceAddress() {
        Switch lan = networks.network("lan");
        Host one = host(lan, "one", "10.77.0.1");
        Host two = host(lan, "two", "10.77.0.2");
        one.run("ip", "addr", "add", "10.77.0.101/24", "dev", "eth0");
        start(one, "flom.daemon.unicast-address=0.0.0.0", "flom.discovery.advertised-address=10.77.0.101");
        FoundServer found = FoundServer.search(two, GROUP, PORT);
        assertThat(found.host()).isEqualTo("10.77.0.101");
        found.lockFrom(two);
    }

    @Test
    void advertisesReachableAddressOnEachNetwork() {
        Switch left = networks.network("left");
        Switch right = networks.network("right");
        Host server = networks.host("server");
        server.plug(left, "eth0", "10.77.1.1/24");
        server.plug(right, "eth1", "10.77.2.1/24");
        server.defaultRoute("dev", "eth0");
        Host leftClient = networks.host("lclient");
        leftClient.plug(left, "eth0", "10.77.1.2/24");
        leftClient.defaultRoute("dev", "eth0");
        Host rightClient = networks.host("rclient");
        rightClient.plug(right, "eth0", "10.77.2.2/24");
        rightClient.defaultRoute("dev", "eth0");
        start(server, "flom.daemon.unicast-address=0.0.0.0");

        FoundServer fromLeft = FoundServer.search(leftClient, GROUP, PORT);
        assertThat(fromLeft.host()).isEqualTo("10.77.1.1");
        fromLeft.lockFrom(leftClient);
        FoundServer fromRight = FoundServer.search(rightClient, GROUP, PORT);
        assertThat(fromRight.host()).isEqualTo("10.77.2.1");
        fromRight.lockFrom(rightClient);
    }

    @Test
    void serverRejoinsMulticastGroupWhenNetworkInterfaceIsRecreated() {
        Switch lan = networks.network("lan");
        Host one = host(lan, "one", "10.77.0.1");
        Host two = host(lan, "two", "10.77.0.2");
        start(one, "flom.daemon.unicast-address=0.0.0.0");
        FoundServer.search(two, GROUP, PORT).lockFrom(two);
        one.unplug("eth0");
        assertThat(FoundServer.search(two, GROUP, PORT).host()).isEmpty();
        one.plug(lan, "eth0", "10.77.0.4/24");
        await("it is found again")
                .atMost(Duration.ofSeconds(60))
                .until(() -> FoundServer.search(two, GROUP, PORT).host().equals("10.77.0.4"));
    }

    @Test
    void suggestsIpv6MulticastGroupWhenHostHasNoIpv4Address() {
        Host host = networks.host("one");
        host.plug(networks.network("lan"), "eth0", "fd77::1/64");
        RunningProcess refused =
                FlomdServer.launch(host, PORT, "flom.daemon.unicast-address=::", "flom.network.network-interface=eth0");
        refused.await(
                "the advice",
                Duration.ofMinutes(3),
                line -> line.contains("This host has no IPv4 address: use a group such as ff08::1"));
        refused.close();
        start(host, "flom.daemon.unicast-address=::", "flom.daemon.multicast-address=ff08::1");
    }

    /**
     * Linux allows a socket to join at most 20 multicast groups, counted once per interface. A host with containers can
     * have more than 20 interfaces.
     */
    @Test
    void staysDiscoverableWhenMulticastMembershipLimitIsExceeded() {
        Switch lan = networks.network("lan");
        Host one = host(lan, "one", "10.77.0.1");
        Host two = host(lan, "two", "10.77.0.2");
        for (int i = 1; i <= 25; i++) {
            one.plug(lan, "pod" + i, "10.78." + i + ".1/24");
        }
        FlomdServer server = start(one, "flom.daemon.unicast-address=0.0.0.0");
        server.awaitLog("cannot join multicast group " + GROUP + " on pod25", Duration.ofMinutes(1));
        FoundServer found = FoundServer.search(two, GROUP, PORT);
        assertThat(found.host()).isEqualTo("10.77.0.1");
        found.lockFrom(two);
    }

    private Host host(Switch lan, String name, String address) {
        Host host = networks.host(name);
        host.plug(lan, "eth0", address + "/24", "fd77::" + address.substring(address.lastIndexOf('.') + 1) + "/64");
        host.defaultRoute("dev", "eth0");
        return host;
    }

    /**
     * Starts the service without HTTP, which accounts for a third of the startup time and is not needed for discovery.
     */
    private static FlomdServer start(Host host, String... settings) {
        String[] all = Arrays.copyOf(settings, settings.length + 1);
        all[settings.length] = "spring.main.web-application-type=none";
        return FlomdServer.start(host, PORT, all);
    }
}
