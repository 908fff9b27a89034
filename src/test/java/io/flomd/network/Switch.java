package io.flomd.network;

/** A layer 2 network: a bridge in a namespace of its own. */
public record Switch(Host home) {
    /** Returns the name of the switch port to which a host's interface is connected. */
    String port(Host host, String interfaceName) {
        return host.name() + "." + interfaceName;
    }

    /** Takes a host's switch port down. Its TCP connections stay open, but no packet passes in either direction. */
    void cut(Host host, String interfaceName) {
        home.run("ip", "link", "set", port(host, interfaceName), "down");
    }

    /**
     * Makes the switch drop or forward the frames of a host. The host's link stays up, so the host keeps its neighbour
     * cache.
     */
    void setForwarding(Host host, String interfaceName, boolean forwards) {
        home.run("bridge", "link", "set", "dev", port(host, interfaceName), "state", forwards ? "3" : "0");
    }
}
