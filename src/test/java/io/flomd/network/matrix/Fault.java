package io.flomd.network.matrix;

import io.flomd.network.ClusterNodes;
import java.io.IOException;
import java.util.List;

/** The faults of the matrix. A muted host still receives packets, but its own do not reach the other servers. */
enum Fault {
    /** Nothing fails. This is the control for a comparison with another build. */
    NONE(Target.CLIENT),
    CLIENT_KILLED(Target.CLIENT),
    /** Only the JVM of {@code flom} is killed, so its watcher must stop the job. */
    FLOM_KILLED(Target.CLIENT),
    CLIENT_FROZEN(Target.CLIENT),
    CLIENT_UNPLUGGED(Target.CLIENT),
    CLIENT_MUTED(Target.CLIENT),
    REVOCATION(Target.CLIENT),
    PROXY_DIES(Target.PROXY),
    SERVER_CRASHES(Target.ONLY_SERVER),
    RESTART(Target.PERSISTENT_SERVER),
    UPGRADE(Target.PERSISTENT_SERVER),
    REBOOT(Target.PERSISTENT_SERVER),
    DISK_PAUSES(Target.PERSISTENT_SERVER),
    DISK_FILLS(Target.PERSISTENT_SERVER),
    PATCH_DAY_JOBS_FIRST(Target.SHARED_HOST),
    PATCH_DAY_SERVER_FIRST(Target.SHARED_HOST),
    PATCH_DAY_TOGETHER(Target.SHARED_HOST),
    ROLLING_RESTART(Target.ALL_NODES),
    NODES_STOPPED_IN_TURN(Target.ALL_NODES),
    NODES_STOPPED_TOGETHER(Target.ALL_NODES),
    FOLLOWER_KILLED(Target.FOLLOWER),
    FOLLOWER_FROZEN(Target.FOLLOWER),
    FOLLOWER_LOSES_POWER(Target.FOLLOWER),
    FOLLOWER_MUTED(Target.FOLLOWER),
    FOLLOWER_STOPPED(Target.FOLLOWER),
    OWN_DISK_HANGS(Target.FOLLOWER),
    LEADER_KILLED(Target.LEADER),
    LEADER_FROZEN(Target.LEADER),
    LEADER_LOSES_POWER(Target.LEADER),
    LEADER_MUTED(Target.LEADER),
    LEADER_STOPPED(Target.LEADER),
    FOLLOWER_DISK_HANGS(Target.OTHER_NODE),
    LEADER_DISK_HANGS(Target.OTHER_NODE),
    FIREWALL_CLUSTER_IN(Target.OTHER_NODE),
    FIREWALL_CLUSTER_OUT(Target.OTHER_NODE),
    FIREWALL_ALL_IN(Target.OTHER_NODE),
    FIREWALL_ALL_OUT(Target.OTHER_NODE),
    FIREWALL_LOCK_IN(Target.CLIENT_PORT),
    FIREWALL_LOCK_OUT(Target.CLIENT_PORT),
    FIREWALL_HTTP_IN(Target.CLIENT_PORT),
    FIREWALL_HTTP_OUT(Target.CLIENT_PORT),
    FOLLOWER_REVERTED(Target.OTHER_NODE),
    RESTORE_DRILL(Target.OTHER_NODE),
    REMOVAL_DURING_ELECTION(Target.OTHER_NODE);

    /** What a fault strikes. Except for {@code OTHER_NODE}, a server is the one to which the holders are connected. */
    enum Target {
        CLIENT,
        PROXY,
        ONLY_SERVER,
        PERSISTENT_SERVER,
        /** The host of the holders, on which the only server or the leader runs too. */
        SHARED_HOST,
        FOLLOWER,
        LEADER,
        /** A port on which the leader serves its clients. */
        CLIENT_PORT,
        OTHER_NODE,
        ALL_NODES
    }

    final Target target;

    Fault(Target target) {
        this.target = target;
    }

    /** Whether an administrator stops the only server on purpose. Every holder must survive that. */
    boolean isPlanned() {
        return this == RESTART || this == UPGRADE || this == REBOOT;
    }

    /** Whether the holders' server cannot serve until {@link Outage#end} is called. */
    boolean isOutage() {
        return target == Target.ONLY_SERVER
                || target == Target.PERSISTENT_SERVER
                || target == Target.SHARED_HOST
                || this == NODES_STOPPED_IN_TURN
                || this == NODES_STOPPED_TOGETHER;
    }

    /** Whether the outage must be short enough for a lease without a promise. */
    boolean isShortOutage() {
        return restartsAtOnce() || this == DISK_PAUSES;
    }

    /** Whether the servers stop in an orderly way, and may stay down for longer than any lease. */
    boolean isOrderlyDowntime() {
        return isOutage() && !isShortOutage() && this != DISK_FILLS;
    }

    boolean killsHolder() {
        return this == CLIENT_KILLED || this == FLOM_KILLED;
    }

    boolean restartsAtOnce() {
        return this == SERVER_CRASHES || this == RESTART;
    }

    boolean isFirewall() {
        return name().startsWith("FIREWALL_");
    }

    /** Returns the moments at which the fault strikes. */
    List<Moment> moments() {
        if (target == Target.PERSISTENT_SERVER) {
            return List.of(Moment.HOLDING, Moment.STARTING, Moment.ENDING);
        } else if (target == Target.ALL_NODES || target == Target.SHARED_HOST) {
            return List.of(Moment.HOLDING);
        } else if (this == FIREWALL_CLUSTER_IN) {
            return List.of(Moment.HOLDING, Moment.STARTING, Moment.GRANT, Moment.RELEASE);
        }
        return isFirewall()
                ? List.of(Moment.HOLDING, Moment.STARTING)
                : List.of(Moment.HOLDING, Moment.GRANT, Moment.RELEASE);
    }

    /** Causes the fault. */
    void strike(Deployment site, List<Contest> contests) throws IOException {
        ClusterNodes nodes = site.nodes;
        String node = site.holderNode;
        switch (this) {
            case NONE -> {}
            case CLIENT_KILLED -> {
                // A suspended client leaves heartbeats unread, so its death is a reset, which proves no crash.
                contests.stream()
                        .filter(contest -> contest.client().endsWithItsProcess())
                        .forEach(contest -> contest.holder().kill());
                // The others are suspended first, so that none of them can react to the death of another.
                site.holderHost.signalAll("STOP");
                site.holderHost.signalAll("KILL");
            }
            case FLOM_KILLED -> contests.forEach(contest -> contest.holder().killJvm());
            case CLIENT_FROZEN -> site.holderHost.signalAll("STOP");
            case CLIENT_UNPLUGGED -> nodes.isolate(site.holderHost);
            case CLIENT_MUTED ->
                site.holderHost.run(
                        "nft",
                        "add table ip fault; add chain ip fault out { type filter hook output priority 0; policy drop; }");
            case REVOCATION ->
                site.revoke(contests.stream()
                        .map(Contest::holder)
                        .map(Job::awaitToken)
                        .toList());
            case PROXY_DIES -> site.replaceProxy();
            case REBOOT -> {
                nodes.stop(node);
                nodes.isolate(nodes.host(node));
            }
            case PATCH_DAY_JOBS_FIRST -> {
                Contest.shutDownHolders(contests);
                nodes.stop(node);
            }
            case PATCH_DAY_SERVER_FIRST -> {
                nodes.stop(node);
                Contest.shutDownHolders(contests);
            }
            case PATCH_DAY_TOGETHER -> {
                nodes.host(node).signalAll("TERM");
                Contest.shutDownHolders(contests);
                nodes.awaitEnd(node);
            }
            case ROLLING_RESTART -> {
                for (String name : nodes.names()) {
                    nodes.stop(name);
                    nodes.start(name);
                    nodes.awaitReady(name);
                }
            }
            case NODES_STOPPED_IN_TURN -> nodes.names().forEach(nodes::stop);
            case NODES_STOPPED_TOGETHER -> {
                nodes.others(node).forEach(other -> nodes.host(other).signalAll("TERM"));
                nodes.stop(node);
            }
            case DISK_FILLS -> new Outage(site).fillDisk();
            case SERVER_CRASHES, FOLLOWER_KILLED, LEADER_KILLED -> nodes.kill(node);
            case FOLLOWER_FROZEN, LEADER_FROZEN -> nodes.freeze(node);
            case FOLLOWER_LOSES_POWER, LEADER_LOSES_POWER -> {
                nodes.isolate(nodes.host(node));
                nodes.kill(node);
            }
            case FOLLOWER_MUTED, LEADER_MUTED -> nodes.others(node).forEach(other -> nodes.cut(node, other));
            case RESTART, UPGRADE, FOLLOWER_STOPPED, LEADER_STOPPED -> nodes.stop(node);
            case FOLLOWER_DISK_HANGS ->
                site.hangDisk(nodes.others(node, site.leader).get(0));
            case LEADER_DISK_HANGS -> site.hangDisk(site.leader);
            case FOLLOWER_REVERTED -> new Mistakes(site).revertFollower();
            case RESTORE_DRILL -> new Mistakes(site).restoreOnSpareHost();
            case REMOVAL_DURING_ELECTION -> {
                String leader = nodes.leader();
                nodes.kill(leader);
                site.remove(leader);
            }
            case DISK_PAUSES, OWN_DISK_HANGS -> site.hangDisk(node);
            case FIREWALL_CLUSTER_IN -> Firewall.CLUSTER.blockIncoming(nodes.host(nodes.leader()));
            case FIREWALL_CLUSTER_OUT -> Firewall.CLUSTER.blockOutgoing(nodes.host(nodes.leader()));
            case FIREWALL_ALL_IN -> Firewall.ALL.blockIncoming(nodes.host(nodes.leader()));
            case FIREWALL_ALL_OUT -> Firewall.ALL.blockOutgoing(nodes.host(nodes.leader()));
            case FIREWALL_LOCK_IN -> Firewall.LOCK.blockIncoming(nodes.host(node));
            case FIREWALL_LOCK_OUT -> Firewall.LOCK.blockOutgoing(nodes.host(node));
            case FIREWALL_HTTP_IN -> Firewall.HTTP.blockIncoming(nodes.host(node));
            case FIREWALL_HTTP_OUT -> Firewall.HTTP.blockOutgoing(nodes.host(node));
        }
    }
}
