package io.flomd.cluster;

import io.flomd.table.TableRules;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how far the table level may rise, and what a node does while it is too low for clients (ADR-18). Such a node
 * announces its own table level once, and then only follows the log. The caller must hold the engine's lock.
 */
public final class LevelPolicy {
    private static final Logger LOG = LoggerFactory.getLogger(LevelPolicy.class);

    /** A member that was stopped delays the rise for one node lease, so only a longer wait is worth a warning. */
    private static final int LEASES_BEFORE_WARNING = 2;

    private final ClusterSettings settings;
    private final long process;

    private @Nullable Long waitingSinceMicros;
    private boolean hasWarned;

    /** @param process see {@link KnownNode#process} */
    LevelPolicy(ClusterSettings settings, long process) {
        this.settings = settings;
        this.process = process;
    }

    /** Whether clients are served at this table level. */
    public static boolean servesClients(int level) {
        return new TableRules(level).servesClients();
    }

    /** Returns the step of the upgrade guide for data that this release cannot upgrade one node at a time. */
    public static String advice(String release) {
        return "stop all nodes, then start them all with flomd " + release
                + " (see \"From a release before 1.3.0\" in upgrading.md)";
    }

    /**
     * Returns the table level to which the leader may raise the table, or 0 if there is none that serves clients.
     *
     * <p>Every member must have announced that level, even one that is down, so that it can return. The exception is
     * the lowest level that serves clients, because a dead member would otherwise keep the whole cluster out of
     * service. For that level, the leader waits one node lease for the absent members, and then only for those that are
     * running.
     *
     * @param members the ids of all members
     * @param elapsedMicros how long this node has been the leader
     */
    int allowedLevel(ClusterState state, Set<String> members, long elapsedMicros) {
        int announced = members.stream()
                .map(state::node)
                .mapToInt(node -> node == null ? 0 : Math.min(node.level, settings.maxLevel()))
                .min()
                .orElse(0);
        if (servesClients(announced)) {
            return announced;
        }
        return elapsedMicros >= state.leaseMicros() && runningOldNodes(state).isEmpty()
                ? TableRules.LOWEST_SERVED_LEVEL
                : 0;
    }

    /** Returns the names of the nodes that may have clients, and that would not survive the rise. */
    private static List<String> runningOldNodes(ClusterState state) {
        return state.nodes().stream()
                .filter(node -> node.open && !servesClients(node.level))
                .map(node -> MemberIds.nameOf(node.id))
                .sorted()
                .toList();
    }

    /** Whether this process has announced its table level, and the table does not serve clients yet. */
    boolean isWaiting(ClusterState state) {
        KnownNode own = state.node(settings.node());
        return !state.locks().rules().servesClients() && own != null && own.process == process;
    }

    /** Returns why the table level keeps this node from serving clients, or null if it does not. */
    @Nullable
    String obstacle(ClusterState state) {
        if (!isWaiting(state)) {
            return null;
        }
        List<String> old = runningOldNodes(state);
        return old.isEmpty()
                ? "the cluster is waiting for its other members before it raises the table level"
                : "the lock table is at level " + state.locks().level()
                        + ", but this release serves clients only from level "
                        + TableRules.LOWEST_SERVED_LEVEL + ", and " + String.join(" and ", old)
                        + " did not allow that level; "
                        + advice(settings.release());
    }

    void warnIfStuck(ClusterState state, long nowMicros) {
        if (hasWarned || !isWaiting(state)) {
            return;
        }
        if (waitingSinceMicros == null) {
            waitingSinceMicros = nowMicros;
        } else if (nowMicros - waitingSinceMicros >= LEASES_BEFORE_WARNING * settings.leaseMicros()) {
            hasWarned = true;
            LOG.warn("this node does not accept clients: {}", obstacle(state));
        }
    }
}
