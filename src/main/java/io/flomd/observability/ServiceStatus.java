package io.flomd.observability;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Status of the lock service, for health checks and operators. Components for disabled features are null. */
public record ServiceStatus(
        String address,
        int port,
        boolean listening,
        boolean draining,
        @Nullable Tls tls,
        @Nullable Discovery discovery,
        @Nullable Cluster cluster) {
    /**
     * The service's certificate: the name of its subject, which may be null, and its expiry time.
     * {@code plaintextPorts} has the ports that also serve clients without TLS.
     */
    public record Tls(@Nullable String certificate, Instant expiry, List<String> plaintextPorts) {
        public Tls(@Nullable String certificate, Instant expiry) {
            this(certificate, expiry, List.of());
        }

        public Tls withPlaintext(List<String> ports) {
            return new Tls(certificate, expiry, ports);
        }

        public String owner() {
            return certificate == null ? "an unnamed owner" : certificate;
        }
    }

    /**
     * State of the discovery responder. {@code joined} is true if it has joined the multicast group on at least one
     * interface. {@code otherTables} has the servers that answer in the group for another lock table.
     */
    public record Discovery(String group, int port, List<String> interfaces, boolean joined, List<String> otherTables) {
        public Discovery {
            interfaces = List.copyOf(interfaces);
        }
    }

    /**
     * State of this node in its cluster. {@code unready} says why the node accepts no clients, and is null if it
     * accepts them. A single server is persistent, but has no members in its settings.
     */
    public record Cluster(
            String node,
            boolean isSingleServer,
            @Nullable String unready,
            @Nullable String leader,
            long behind,
            long leaseLeftMillis,
            @Nullable Tls tls) {}

    /** Whether the service is ready: it serves clients and, if discovery is enabled, clients can discover it. */
    public boolean isReady() {
        return listening
                && !draining
                && (discovery == null || discovery.joined())
                && (cluster == null || cluster.unready() == null);
    }
}
