package io.flomd.raft;

import java.util.List;
import java.util.Objects;
import java.util.Properties;

/**
 * State of a node, which nodes exchange outside of the log.
 *
 * @param level table level; 0 if the node has no lock table
 * @param release release of the node, with the highest table level that it supports
 * @param settings members in its settings; empty for release 3db6ca8, which does not send them
 * @param bootstrap whether its settings allow it to bootstrap a cluster
 * @param configuration index of the last configuration in its log; -1 if there is none
 * @param leaving who is removing the node, and why; empty unless it drains its clients for that
 */
record NodeHandshake(
        NodeRecord record,
        int level,
        NodeSettings.Release release,
        List<NodeAddress> settings,
        boolean bootstrap,
        long configuration,
        String leaving) {

    /** Value of {@link #configuration} for releases without member ids, which do not send it. */
    private static final long NOT_SENT = Long.MAX_VALUE;

    /**
     * Parses the output of {@link #bytes}, ignoring properties of later releases.
     *
     * @throws IllegalArgumentException if it is not valid
     */
    static NodeHandshake of(byte[] bytes) {
        Properties values = NodeRecord.values(bytes);
        return new NodeHandshake(
                NodeRecord.of(values),
                Integer.parseInt(values.getProperty("level", "0")),
                new NodeSettings.Release(
                        values.getProperty("release", ""), Integer.parseInt(values.getProperty("knows", "0"))),
                NodeRecord.members(values.getProperty("settings", "")),
                Boolean.parseBoolean(values.getProperty("bootstrap")),
                Long.parseLong(values.getProperty("configuration", Long.toString(NOT_SENT))),
                values.getProperty("leaving", ""));
    }

    byte[] bytes() {
        return Utf8.encode(record.forHandshake()
                + "level=" + level
                + "\nknows=" + release.level()
                + "\nrelease=" + release.name()
                + "\nsettings=" + NodeRecord.text(settings)
                + "\nbootstrap=" + bootstrap
                + "\nconfiguration=" + configuration
                + "\nleaving=" + NodeRecord.escaped(leaving)
                + "\n");
    }

    /** Whether the release of the node tells members apart by their ids. */
    boolean supportsMemberIds() {
        return configuration != NOT_SENT;
    }

    /** Whether the node has the log of the same cluster as the node with this record, and has not been removed. */
    boolean isMemberWith(NodeRecord other) {
        return record.state() == NodeRecord.State.MEMBER && Objects.equals(record.cluster(), other.cluster());
    }
}
