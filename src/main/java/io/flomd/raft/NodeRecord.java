package io.flomd.raft;

import io.flomd.cluster.MemberIds;
import io.flomd.raft.storage.PropertiesFile;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's membership state. It is stored in the file {@code node} of the data directory and sent to other nodes in
 * handshakes. Immutable.
 *
 * @param id the member id of the data directory, which Ratis uses as the peer id
 * @param cluster the cluster id; null for {@link State#NEW}
 * @param founders the ids and addresses of the members that bootstrapped the cluster, sorted; empty for a node that
 *     joined later
 * @param hasSeenCluster whether this node heard from an existing cluster while it had no log, in which case it must not
 *     bootstrap one
 * @param removal who removed the node, and why, in one line; empty unless the state is {@link State#REMOVED}
 */
record NodeRecord(
        String id,
        State state,
        @Nullable UUID cluster,
        List<NodeAddress> founders,
        boolean hasSeenCluster,
        Lineage lineage,
        String removal) {

    /**
     * The current file format. Earlier releases refuse this format, which is intended: they would wrongly use the node
     * name as the member id.
     */
    private static final String FORMAT = "3";

    /**
     * The format in which records are sent in handshakes. A member that joined under an earlier release also stores its
     * record in this format, so that the member can be rolled back to that release.
     */
    private static final String FORMAT_2 = "2";

    /** The file format of releases before 0.3. It is read but never written. */
    private static final String FORMAT_1 = "1";

    NodeRecord {
        founders = List.copyOf(founders);
        if ((state == State.NEW) != (cluster == null)) {
            throw new IllegalArgumentException(state + " is inconsistent with cluster ID " + cluster);
        }
    }

    /**
     * The recoveries that led to a cluster. Each recovery creates a new cluster from the log of an older one.
     *
     * @param predecessors the ids of the older clusters, oldest first
     * @param recoveredTerm the last term before the latest recovery, or 0. Every member stores it, because any member
     *     may become the first leader that writes an entry after the recovery
     * @param recoveredMillis the time of the latest recovery since the epoch, or 0. Every member stores it, because
     *     none may accept clients while holders from before the recovery can be running
     */
    record Lineage(List<UUID> predecessors, long recoveredTerm, long recoveredMillis) {
        static final Lineage NONE = new Lineage(List.of(), 0, 0);

        Lineage {
            predecessors = List.copyOf(predecessors);
        }
    }

    /** Thrown if a record has a format that only a later release can read. */
    static final class LaterFormatException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        private LaterFormatException(String format) {
            super("a later release wrote it in format " + format + ", but this release supports formats up to "
                    + FORMAT);
        }
    }

    enum State {
        /** The node has no log. */
        NEW,
        /** The node has agreed to bootstrap this cluster, but has no log yet. */
        PREPARED,
        /**
         * The log was written by a release before 0.3, whose nodes cannot share a cluster with this release. The data
         * directory stays unchanged until a majority of the nodes has been upgraded.
         */
        EARLIER,
        MEMBER,
        /** The node has been removed from its cluster, and its log can no longer be used. */
        REMOVED
    }

    /** Whether the node has created a log. If that log is missing later, the node must refuse to start. */
    boolean hasLog() {
        return state == State.MEMBER || state == State.EARLIER || state == State.REMOVED;
    }

    /** Returns the name of the node. */
    String node() {
        return MemberIds.nameOf(id);
    }

    /**
     * Returns the Raft group id for a cluster. Releases before 0.3 derive a different id, so nodes of those releases
     * and current nodes reject each other's Raft messages.
     */
    static UUID logOf(UUID cluster) {
        return UUID.nameUUIDFromBytes(Utf8.encode(cluster + "/" + FORMAT_2));
    }

    static NodeRecord empty(String id) {
        return new NodeRecord(id, State.NEW, null, List.of(), false, Lineage.NONE, "");
    }

    /** Whether this is a member of a cluster from whose log the other node's cluster was recovered. */
    boolean isSupersededBy(NodeRecord other) {
        return state == State.MEMBER && other.lineage.predecessors.contains(cluster);
    }

    NodeRecord withClusterSeen() {
        return new NodeRecord(id, state, cluster, founders, true, lineage, removal);
    }

    NodeRecord prepared(UUID newCluster, List<NodeAddress> newFounders) {
        return new NodeRecord(id, State.PREPARED, newCluster, newFounders, hasSeenCluster, lineage, "");
    }

    /** Returns a copy of this record with the state {@link State#MEMBER}. The cluster id stays the same. */
    NodeRecord member() {
        return new NodeRecord(id, State.MEMBER, cluster, founders, false, lineage, "");
    }

    /** Returns this node's record after an administrator has added it to the given leader's cluster. */
    NodeRecord joined(NodeRecord leader) {
        return new NodeRecord(id, State.MEMBER, leader.cluster, List.of(), false, leader.lineage, "");
    }

    /**
     * Returns this node's record after a recovery, as the only member of a new cluster that continues the node's log.
     *
     * @param survivor new member id and address of this node
     * @param lastTerm last term that this node has seen
     */
    NodeRecord recovered(NodeAddress survivor, UUID newCluster, long lastTerm, long nowMillis) {
        List<UUID> predecessors = Stream.concat(lineage.predecessors.stream(), Stream.ofNullable(cluster))
                .toList();
        Lineage next = new Lineage(predecessors, lastTerm, nowMillis);
        return new NodeRecord(survivor.name(), State.MEMBER, newCluster, List.of(survivor), false, next, "");
    }

    /** @param why who removed the node, and why */
    NodeRecord removed(String why) {
        return new NodeRecord(id, State.REMOVED, cluster, founders, false, lineage, why.strip());
    }

    /**
     * Parses the output of {@link #bytes}.
     *
     * @throws IllegalArgumentException if it is not valid
     */
    static NodeRecord of(byte[] bytes) {
        return of(PropertiesFile.values(bytes));
    }

    static NodeRecord of(Properties values) {
        String format = values.getProperty("format", "");
        if (!List.of(FORMAT, FORMAT_2, FORMAT_1).contains(format)) {
            throw format.matches("[1-9]\\d{0,8}")
                    ? new LaterFormatException(format)
                    : new IllegalArgumentException("the format version is missing");
        }
        State state = State.valueOf(values.getProperty("state", ""));
        boolean isEarlier = format.equals(FORMAT_1) && state == State.MEMBER;
        String cluster = values.getProperty("cluster", "");
        List<UUID> predecessors = Arrays.stream(
                        values.getProperty("predecessors", "").split(",", -1))
                .filter(text -> !text.isEmpty())
                .map(UUID::fromString)
                .toList();
        return new NodeRecord(
                values.getProperty("id", values.getProperty("node", "")),
                isEarlier ? State.EARLIER : state,
                cluster.isEmpty() ? null : UUID.fromString(cluster),
                members(values.getProperty("members", "")),
                Boolean.parseBoolean(values.getProperty("met-cluster")),
                new Lineage(
                        predecessors,
                        Long.parseLong(values.getProperty("recovered-term", "0")),
                        Long.parseLong(values.getProperty("recovered-at", "0"))),
                values.getProperty("removal", ""));
    }

    /**
     * Parses the output of {@link #text}.
     *
     * @throws IllegalArgumentException if a member has no address
     */
    static List<NodeAddress> members(String text) {
        return text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split(",")).map(NodeRecord::member).toList();
    }

    static String text(List<NodeAddress> members) {
        return members.stream().map(NodeAddress::toString).collect(Collectors.joining(","));
    }

    private static NodeAddress member(String text) {
        int equals = text.indexOf('=');
        if (equals < 0) {
            throw new IllegalArgumentException("the member " + text + " has no address");
        }
        return new NodeAddress(text.substring(0, equals), text.substring(equals + 1));
    }

    /** Escapes the text for {@link Properties}. */
    static String escaped(String text) {
        return text.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
    }

    /** Returns the content of the file {@code node}. */
    byte[] bytes() {
        return Utf8.encode(properties(MemberIds.isBareName(id) ? FORMAT_2 : FORMAT));
    }

    /** Returns the record as part of a handshake. Earlier releases ignore the properties that they do not know. */
    String forHandshake() {
        return properties(FORMAT_2);
    }

    private String properties(String format) {
        return "format=" + format
                + "\nnode=" + node()
                + "\nid=" + id
                + "\nstate=" + state
                + "\ncluster=" + (cluster == null ? "" : cluster)
                + "\nmembers=" + text(founders)
                + "\nmet-cluster=" + hasSeenCluster
                + "\npredecessors="
                + lineage.predecessors.stream().map(UUID::toString).collect(Collectors.joining(","))
                + "\nrecovered-term=" + lineage.recoveredTerm
                + (lineage.recoveredMillis == 0 ? "" : "\nrecovered-at=" + lineage.recoveredMillis)
                + "\nremoval=" + escaped(removal)
                + "\n";
    }
}
