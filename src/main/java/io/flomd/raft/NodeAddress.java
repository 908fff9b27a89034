package io.flomd.raft;

/**
 * The name and address of a node.
 *
 * @param name the node's name or its member id
 * @param address the host and port; the host name is resolved for each new connection and cached for up to a second
 */
public record NodeAddress(String name, String address) implements Comparable<NodeAddress> {
    /** Returns the host part of the address, without the brackets of an IPv6 address. */
    public String host() {
        String host = address.substring(0, address.lastIndexOf(':'));
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    public int port() {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    @Override
    public int compareTo(NodeAddress other) {
        return name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return name + "=" + address;
    }
}
