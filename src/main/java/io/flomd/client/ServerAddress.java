package io.flomd.client;

import io.flomd.client.transport.TcpTransport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Where a client finds its server: at a TCP address, in a cluster, at a Unix domain socket, or by multicast discovery.
 * {@link #tcp} parses the first two from text.
 */
public sealed interface ServerAddress {
    /** Default TCP and UDP port of FLoM. */
    int DEFAULT_PORT = 28015;

    /** A server on this host that listens on a Unix domain socket. */
    record Unix(Path path) implements ServerAddress {
        @Override
        public String toString() {
            return path.toString();
        }
    }

    /**
     * A server at a TCP address.
     *
     * @param host a host name or IP address; all addresses of a name are tried in turn
     */
    record Tcp(String host, int port) implements ServerAddress {
        @Override
        public String toString() {
            return TcpTransport.text(host, port);
        }
    }

    /**
     * The nodes of one cluster. The client uses any node that is ready, starting with the node that it used most
     * recently.
     *
     * @param nodes at least one node
     */
    record Cluster(List<Tcp> nodes) implements ServerAddress {
        /**
         * Copies the list of nodes.
         *
         * @throws IllegalArgumentException if the list is empty
         */
        public Cluster {
            nodes = List.copyOf(nodes);
            if (nodes.isEmpty()) {
                throw new IllegalArgumentException("a cluster must have at least one node");
            }
        }

        @Override
        public String toString() {
            return nodes.stream().map(Tcp::toString).collect(Collectors.joining(","));
        }
    }

    /**
     * Parses one host or a comma-separated list of hosts, each with an optional port. An IPv6 address with a port needs
     * brackets, as in {@code locks1,locks2:28016,[2001:db8::3]:28015}.
     *
     * @param port the port of hosts that do not have their own
     * @return a {@link Tcp} for one host, and otherwise a {@link Cluster}
     */
    static ServerAddress tcp(String hosts, int port) {
        List<Tcp> nodes = new ArrayList<>();
        for (String host : hosts.split(",", -1)) {
            nodes.add(node(host.strip(), port));
        }
        return nodes.size() == 1 ? nodes.get(0) : new Cluster(nodes);
    }

    private static Tcp node(String text, int port) {
        int colon = text.lastIndexOf(':');
        // Text with several colons is an IPv6 address. Such an address can have a port only if it is enclosed in
        // brackets.
        boolean mayHavePort = colon > 0 && (text.charAt(colon - 1) == ']' || text.indexOf(':') == colon);
        if (!mayHavePort || !isPort(text.substring(colon + 1))) {
            return new Tcp(withoutBrackets(text), port);
        }
        String host = withoutBrackets(text.substring(0, colon));
        return new Tcp(host, Integer.parseInt(text.substring(colon + 1)));
    }

    private static String withoutBrackets(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    private static boolean isPort(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= 5;
    }

    /**
     * A server that is discovered with a UDP query. The first valid answer provides its TCP address.
     *
     * @param host a multicast group, or the address of a single host
     */
    record Multicast(String host, int port) implements ServerAddress {
        @Override
        public String toString() {
            return "group " + host + ":" + port;
        }
    }
}
