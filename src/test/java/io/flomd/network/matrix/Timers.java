package io.flomd.network.matrix;

import io.flomd.client.ClientSettings;
import io.flomd.client.ServerAddress;
import io.flomd.cluster.ClusterSettings;
import java.util.Objects;
import java.util.Properties;
import org.springframework.beans.factory.config.YamlPropertiesFactoryBean;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.io.FileSystemResource;

/** The default timers of the server and its clients, and the bounds that follow from them, in milliseconds. */
final class Timers {
    private static final Properties SETTINGS = readDefaults();

    static final long NODE_LEASE = millis("flom.cluster.node-lease");
    static final long CRASH_DELAY = millis("flom.lease.crash-delay");

    /** The default of {@code flom --kill-after}. */
    static final long KILL_AFTER = 5_000;

    /** How long the server keeps the lock of a client that has lost it, including the margin. */
    static final long STOP_TIME = KILL_AFTER + 2_000;

    /** The session timeout of a connection, and the default TTL in every client. */
    static final long SESSION = 30_000;

    static final long HEARTBEAT = SESSION / 3;

    /** Spring's shutdown timeout, for which an application's releases wait for a server that has promised to return. */
    static final long SPRING_SHUTDOWN = 30_000;

    /** The default TTL of {@code flom --once-per}. */
    static final long RUN_LEASE = 120_000;

    /** A run that hears nothing gets TERM after 80% of its TTL. */
    static final long RUN_SILENT_STOP = RUN_LEASE * 4 / 5 + KILL_AFTER;

    /** How long a client waits for a silent node before it tries the next one. */
    private static final long NODE_TIMEOUT = ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", 28_015))
            .nodeTimeout()
            .toMillis();

    /** The time in which a free lock reaches a waiter. It is the longest pause between two attempts of a client. */
    static final long HANDOVER = 1_000;

    /** A holder that hears nothing stops a second before its session ends. */
    static final long SILENT_STOP = SESSION - 1_000;

    /** The outage that every lease survives. A client renews after a third of the TTL, and gives up after 80%. */
    static final long BRIDGED_OUTAGE = SESSION * 4 / 5 - HEARTBEAT;

    /** The time in which the server notices a vanished client. */
    static final long KEEPALIVE = 1_000 * (keepalive("time") + keepalive("intvl") * keepalive("probes"));

    /** The followers need one timeout to miss their leader, and at most another one to vote. */
    static final long ELECTION = 2 * millis("flom.cluster.election-timeout");

    /** A release that is due takes effect with the next log entry, and each node heartbeat is one. */
    private static final long NEXT_ENTRY = millis("flom.cluster.renew-interval");

    /** How long connections keep their locks after their node has been declared lost or has restarted. */
    static final long LOSS_GRACE = ClusterSettings.LOSS_GRACE.toMillis() + NEXT_ENTRY;

    /** How long a client that does not return after an orderly stop keeps its locks. */
    static final long RESTART_GRACE = millis("flom.cluster.restart-grace");

    /** If the failed node was the leader, its lease begins again when the next one is elected. */
    static final long NODE_FAILURE = ELECTION + NODE_LEASE + LOSS_GRACE;

    /** The cluster's time stands still during an election, and then no lease of any kind expires for a node lease. */
    static final long EXTRA_ELECTION = ELECTION + NODE_LEASE;

    /** A useless leader must resign within a node lease. A client may still try that node afterwards. */
    static final long LEADER_REPLACED = NODE_LEASE + ELECTION + NODE_TIMEOUT;

    private Timers() {}

    /** Reads the file that is generated from the settings records. */
    private static Properties readDefaults() {
        YamlPropertiesFactoryBean yaml = new YamlPropertiesFactoryBean();
        yaml.setResources(new FileSystemResource("application.yml"));
        return Objects.requireNonNull(yaml.getObject());
    }

    private static long millis(String setting) {
        return DurationStyle.detectAndParse(SETTINGS.getProperty(setting)).toMillis();
    }

    private static long keepalive(String part) {
        return Long.parseLong(SETTINGS.getProperty("flom.network.tcp-keepalive-" + part));
    }
}
