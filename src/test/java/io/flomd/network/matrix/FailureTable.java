package io.flomd.network.matrix;

import static io.flomd.network.matrix.Timers.CRASH_DELAY;
import static io.flomd.network.matrix.Timers.HANDOVER;
import static io.flomd.network.matrix.Timers.KEEPALIVE;
import static io.flomd.network.matrix.Timers.KILL_AFTER;
import static io.flomd.network.matrix.Timers.LEADER_REPLACED;
import static io.flomd.network.matrix.Timers.LOSS_GRACE;
import static io.flomd.network.matrix.Timers.NODE_FAILURE;
import static io.flomd.network.matrix.Timers.RESTART_GRACE;
import static io.flomd.network.matrix.Timers.SESSION;
import static io.flomd.network.matrix.Timers.SILENT_STOP;
import static io.flomd.network.matrix.Timers.STOP_TIME;

import io.flomd.network.ClusterNodes.Layout;

/** Selects the row of the table of failures in guarantees.md for each cell and client, and derives its times. */
final class FailureTable {
    /** Takes the place of the time to stop if the holder keeps its lock. */
    private static final long KEEPS = -1;

    private static final Row OTHER_NODE = Row.keeping("Another node fails, even the leader.", "any");
    private static final Row FIREWALL = new Row(
            "A firewall blocks the leader, and the client uses another node or port.", "any", KEEPS, LEADER_REPLACED);

    private FailureTable() {}

    /** One row, with times in milliseconds. */
    private record Row(String failure, String session, long stop, long next) {
        static Row keeping(String failure, String session) {
            return new Row(failure, session, KEEPS, HANDOVER);
        }
    }

    static Promise promise(Cell cell, Client client) {
        Row row = row(cell, client);
        boolean keeps = row.stop == KEEPS;
        // A lock that is changing hands can go to a client of the failing node.
        long next = keeps && cell.moment().isHandover() ? NODE_FAILURE : row.next;
        return new Promise(
                keeps || cell.fault().isPlanned() || cell.moment() == Moment.STARTING,
                keeps ? SILENT_STOP : row.stop,
                1_000 * seconds(next),
                Exemptions.fencing(cell, client).isPresent());
    }

    /** Returns the line that guarantees.md must contain. */
    static String line(Cell cell, Client client) {
        Row row = row(cell, client);
        boolean keeps = row.stop == KEEPS;
        String stop = seconds(row.stop) + (cell.fault() == Fault.CLIENT_FROZEN ? " s after it resumes" : " s");
        String next = seconds(row.next) + (cell.fault().isOutage() ? " s after the outage " : " s ");
        return "| %s | %s | %s | %s| %s |"
                .formatted(
                        row.failure,
                        row.session,
                        keeps ? "keeps its lock" : stop,
                        keeps && row.next == HANDOVER ? "" : next,
                        promise(cell, client).needsFencing() ? "needed" : "no");
    }

    private static long seconds(long millis) {
        return (millis + 999) / 1_000;
    }

    private static Row row(Cell cell, Client client) {
        if (cell.fault().isPlanned() && cell.moment() == Moment.ENDING && !client.isCommand()) {
            // Only flom stays until its release is stored.
            return new Row("An application exits while its server is stopped.", "any", KEEPS, RESTART_GRACE);
        }
        return switch (cell.fault()) {
            case NONE -> Row.keeping("Nothing fails.", "any");
            case CLIENT_KILLED -> clientKilled(cell, client);
            case FLOM_KILLED -> flomKilled(client);
            case CLIENT_FROZEN -> clientFrozen(cell, client);
            case CLIENT_UNPLUGGED, CLIENT_MUTED ->
                leaseExpires("The client is cut off from the network.", client, SILENT_STOP, KEEPALIVE);
            case REVOCATION -> new Row("An operator revokes the lock.", "any", KILL_AFTER, STOP_TIME + HANDOVER);
            case PROXY_DIES -> leaseSurvives("A proxy dies.", client, KILL_AFTER, STOP_TIME + HANDOVER);
            case SERVER_CRASHES ->
                cell.layout() == Layout.IN_MEMORY
                        ? new Row("A server in memory restarts.", "any", SILENT_STOP, HANDOVER)
                        : leaseSurvives("A persistent server crashes and restarts.", client, SILENT_STOP, LOSS_GRACE);
            case RESTART, UPGRADE, REBOOT ->
                Row.keeping("A persistent server is restarted, upgraded or rebooted.", "any");
            case PATCH_DAY_JOBS_FIRST, PATCH_DAY_SERVER_FIRST, PATCH_DAY_TOGETHER ->
                cell.strandsReleases()
                        ? new Row(
                                "A single server's host reboots, and its own jobs exit after the server.",
                                "any",
                                KEEPS,
                                SESSION)
                        : Row.keeping("A host reboots, and its jobs exit while a server still runs.", "any");
            case DISK_PAUSES ->
                Row.keeping(
                        "The disk of a persistent server pauses for " + Outage.DISK_PAUSE.toSeconds() + " s.", "any");
            case DISK_FILLS ->
                leaseExpires("The disk of a persistent server is full.", client, SILENT_STOP, LOSS_GRACE);
            case FOLLOWER_STOPPED, LEADER_STOPPED, ROLLING_RESTART, NODES_STOPPED_IN_TURN, NODES_STOPPED_TOGETHER ->
                Row.keeping("One node or all nodes are stopped and started again.", "any");
            case FOLLOWER_KILLED,
                    FOLLOWER_FROZEN,
                    FOLLOWER_LOSES_POWER,
                    FOLLOWER_MUTED,
                    OWN_DISK_HANGS,
                    LEADER_KILLED,
                    LEADER_FROZEN,
                    LEADER_LOSES_POWER,
                    LEADER_MUTED ->
                leaseSurvives(
                        "The client's node is killed, frozen or cut off, or its disk hangs.",
                        client,
                        SILENT_STOP,
                        NODE_FAILURE);
            case FOLLOWER_DISK_HANGS, LEADER_DISK_HANGS, FOLLOWER_REVERTED, RESTORE_DRILL, REMOVAL_DURING_ELECTION ->
                OTHER_NODE;
            case FIREWALL_CLUSTER_IN, FIREWALL_CLUSTER_OUT, FIREWALL_ALL_IN, FIREWALL_ALL_OUT -> FIREWALL;
            case FIREWALL_LOCK_IN, FIREWALL_LOCK_OUT -> client.usesHttp() ? FIREWALL : ownPortBlocked(cell, client);
            case FIREWALL_HTTP_IN, FIREWALL_HTTP_OUT -> client.usesHttp() ? ownPortBlocked(cell, client) : FIREWALL;
        };
    }

    private static Row clientKilled(Cell cell, Client client) {
        String failure = "The client is killed with its job.";
        // A client that is killed with an unread grant or response resets its connection.
        if (client.attachesLease() && !cell.proxied() && cell.moment() == Moment.HOLDING) {
            return new Row(failure, "[lease with crash detection](#crashed-holders)", 0, CRASH_DELAY + HANDOVER);
        }
        if (client.hasLease()) {
            return new Row(failure, "other lease", 0, SESSION);
        }
        return client.isCommand() || cell.proxied() || cell.moment() != Moment.HOLDING
                ? new Row(failure, "other connection", 0, STOP_TIME + HANDOVER)
                : new Row(failure, "direct connection of a library", 0, HANDOVER);
    }

    private static Row flomKilled(Client client) {
        String failure = "`flom` is killed without its job.";
        return client.hasLease()
                ? new Row(failure, "lease", STOP_TIME, SESSION)
                : new Row(failure, "connection", STOP_TIME, STOP_TIME + HANDOVER);
    }

    private static Row clientFrozen(Cell cell, Client client) {
        String failure = "The client is frozen.";
        if (client.hasLease()) {
            return new Row(failure, "lease", KILL_AFTER, SESSION);
        }
        return cell.proxied()
                ? new Row(failure, "connection through a proxy or NAT", KILL_AFTER, KEEPALIVE)
                : Row.keeping(failure, "direct connection");
    }

    private static Row ownPortBlocked(Cell cell, Client client) {
        // A job that starts now has no session yet, so it simply uses another node.
        return cell.moment() == Moment.STARTING
                ? FIREWALL
                : leaseSurvives("A firewall blocks the client's port on its node.", client, SILENT_STOP, KEEPALIVE);
    }

    /** Returns the row of a failure that a lease survives. The times are those of a connection. */
    private static Row leaseSurvives(String failure, Client client, long stop, long next) {
        return client.hasLease() ? Row.keeping(failure, "lease") : new Row(failure, "connection", stop, next);
    }

    /** Returns the row of a failure that outlasts a lease. The times are those of a connection. */
    private static Row leaseExpires(String failure, Client client, long stop, long next) {
        return client.hasLease()
                ? new Row(failure, "lease", SILENT_STOP, SESSION)
                : new Row(failure, "connection", stop, next);
    }
}
