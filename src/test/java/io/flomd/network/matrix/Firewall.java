package io.flomd.network.matrix;

import io.flomd.network.Host;

/** The ports of a server that a firewall on its host can block. Loopback stays open, so that tests can observe it. */
enum Firewall {
    CLUSTER("28016"),
    LOCK("28015"),
    HTTP("8080"),
    ALL("{ 28016, 28015, 8080 }");

    private final String ports;

    Firewall(String ports) {
        this.ports = ports;
    }

    /** Drops the packets that arrive for these ports. The connections that the server has opened still work. */
    void blockIncoming(Host host) {
        drop(host, "input", "iifname eth0 tcp dport " + ports);
    }

    /**
     * Drops the server's calls to the cluster port of other nodes, its responses from a client port, or all of them.
     */
    void blockOutgoing(Host host) {
        if (this == CLUSTER || this == ALL) {
            drop(host, "output", "oifname eth0 tcp dport " + ports);
        }
        if (this != CLUSTER) {
            drop(host, "output", "oifname eth0 tcp sport " + ports);
        }
    }

    private static void drop(Host host, String hook, String match) {
        host.run(
                "nft",
                "add table ip fault; add chain ip fault rules { type filter hook " + hook + " priority 0; };"
                        + " add rule ip fault rules " + match + " drop");
    }
}
