package io.flomd.observability;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * Reports whether the lock service can serve clients. This check affects readiness but not liveness, because restarting
 * the process would not fix any problem that it reports.
 */
public final class LockServiceHealth implements HealthIndicator {
    private final Supplier<ServiceStatus> status;

    public LockServiceHealth(Supplier<ServiceStatus> status) {
        this.status = status;
    }

    public ServiceStatus status() {
        return status.get();
    }

    @Override
    public Health health() {
        ServiceStatus now = status.get();
        Health.Builder health = now.isReady() ? Health.up() : Health.down();
        health.withDetail("address", now.address())
                .withDetail("port", now.port())
                .withDetail("listening", now.listening())
                .withDetail("draining", now.draining())
                .withDetail("durability", durability(now.cluster()));
        addTls(health, now.tls());
        addDiscovery(health, now.discovery());
        addCluster(health, now.cluster());
        return health.build();
    }

    private static String durability(ServiceStatus.@Nullable Cluster cluster) {
        if (cluster == null) {
            return "in memory, one node";
        }
        return cluster.isSingleServer() ? "on this server's disk" : "on the disks of a majority";
    }

    private static void addTls(Health.Builder health, ServiceStatus.@Nullable Tls tls) {
        health.withDetail("tls", tls == null ? "off" : "on");
        if (tls != null) {
            health.withDetail("certificate", String.valueOf(tls.certificate()))
                    .withDetail("certificateExpires", tls.expiry().toString());
            if (!tls.plaintextPorts().isEmpty()) {
                health.withDetail("plaintextAllowed", tls.plaintextPorts());
            }
        }
    }

    private static void addDiscovery(Health.Builder health, ServiceStatus.@Nullable Discovery discovery) {
        if (discovery == null) {
            health.withDetail("discovery", "off");
        } else {
            health.withDetail("discovery", discovery.joined() ? "on" : "not joined")
                    .withDetail("group", discovery.group())
                    .withDetail("groupPort", discovery.port())
                    .withDetail("interfaces", discovery.interfaces());
            if (!discovery.otherTables().isEmpty()) {
                health.withDetail("otherTables", discovery.otherTables());
            }
        }
    }

    /** A persistent single server has these details too, because it runs as a cluster of one node. */
    private static void addCluster(Health.Builder health, ServiceStatus.@Nullable Cluster cluster) {
        if (cluster != null) {
            health.withDetail("node", cluster.node())
                    .withDetail("cluster", cluster.unready() == null ? "takes clients" : cluster.unready())
                    .withDetail("leader", cluster.leader() == null ? "none" : cluster.leader())
                    .withDetail("entriesBehind", cluster.behind())
                    .withDetail("leaseLeftMillis", cluster.leaseLeftMillis());
            ServiceStatus.Tls forNodes = cluster.tls();
            if (forNodes != null) {
                health.withDetail("nodeCertificate", String.valueOf(forNodes.certificate()))
                        .withDetail("nodeCertificateExpires", forNodes.expiry().toString());
            }
        }
    }
}
