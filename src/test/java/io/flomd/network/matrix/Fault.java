package io.flomd.network.matrix;

import io.flomd.network.ClusterNodes;
import java.io.IOException;
import java.util.List;

/** The faults of the matrix. A muted host still receives packets, but its own do not reach the other servers. */
enum Fault {
    CLIENT_KILLED(Target.CLIENT),
    CLIENT_FROZEN(Target.CLIENT),
    CLIENT_UNPLUGGED(Target.CLIENT),
    CLIENT_MUTED(Target.CLIENT),
    REVOCATION(Target.CLIENT),
    PROXY_DIES(Target.PROXY),
    SERVER_RESTARTS(Target.ONLY_SERVER),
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
    LEADER_PORT_BLOCKED(Target.OTHER_NODE),
    FOLLOWER_REVERTED(Target.OTHER_NODE),
    RESTORE_DRILL(Target.OTHER_NODE),
    REMOVAL_DURING_ELECTION(Target.OTHER_NODE);

    /** What a fault strikes. Except for {@code OTHER_NODE}, a server is the one to which the holders are connected. */
    enum Target {
        CLIENT,
        PROXY,
        ONLY_SERVER,
        FOLLOWER,
        LEADER,
        OTHER_NODE
    }

    final Target target;

    Fault(Target target) {
        this.target = target;
    }

    /** Causes the fault. */
    void strike(Deployment site, List<Job> holders) throws IOException {
        ClusterNodes nodes = site.nodes;
        String node = site.holderNode;
        switch (this) {
            case CLIENT_KILLED -> {
                // The processes are suspended first, so that none of them can react to the death of another.
                site.holderHost.signalAll("STOP");
                site.holderHost.signalAll("KILL");
            }
            case CLIENT_FROZEN -> site.holderHost.signalAll("STOP");
            case CLIENT_UNPLUGGED -> nodes.isolate(site.holderHost);
            case CLIENT_MUTED ->
                site.holderHost.run(
                        "nft",
                        "add table ip fault; add chain ip fault out { type filter hook output priority 0; policy drop; }");
            case REVOCATION -> holders.forEach(job -> site.revoke(job.awaitToken()));
            case PROXY_DIES -> site.replaceProxy();
            case SERVER_RESTARTS -> {
                nodes.kill(node);
                nodes.start(node);
            }
            case FOLLOWER_KILLED, LEADER_KILLED -> nodes.kill(node);
            case FOLLOWER_FROZEN, LEADER_FROZEN -> nodes.freeze(node);
            case FOLLOWER_LOSES_POWER, LEADER_LOSES_POWER -> {
                nodes.isolate(nodes.host(node));
                nodes.kill(node);
            }
            case FOLLOWER_MUTED, LEADER_MUTED -> nodes.others(node).forEach(other -> nodes.cut(node, other));
            case FOLLOWER_STOPPED, LEADER_STOPPED -> nodes.stop(node);
            case FOLLOWER_DISK_HANGS ->
                site.hangDisk(nodes.others(node, nodes.leader()).get(0));
            case LEADER_DISK_HANGS -> site.hangDisk(nodes.leader());
            case FOLLOWER_REVERTED -> new Mistakes(site).revertFollower();
            case RESTORE_DRILL -> new Mistakes(site).restoreOnSpareHost();
            case REMOVAL_DURING_ELECTION -> {
                String leader = nodes.leader();
                nodes.kill(leader);
                site.remove(leader);
            }
            case OWN_DISK_HANGS -> site.hangDisk(node);
            case LEADER_PORT_BLOCKED ->
                nodes.host(nodes.leader())
                        .run(
                                "nft",
                                "add table ip fault; add chain ip fault in { type filter hook input priority 0; };"
                                        + " add rule ip fault in tcp dport 28016 drop");
        }
    }
}
