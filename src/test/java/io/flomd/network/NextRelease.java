package io.flomd.network;

import io.flomd.table.LockTable;
import io.flomd.testing.ChangedSource.Change;
import java.util.List;

/**
 * Source changes that simulate a future release. That release supports one more table level. At the new level, it
 * writes a kind of command that the current release cannot read.
 */
final class NextRelease {
    static final String VERSION = "99.1";
    static final int LEVEL = LockTable.NEWEST_LEVEL + 1;
    /** The text that a node prints when it writes the new kind of command. */
    static final String NEW_COMMAND = "a command of the new kind";

    private static final String CODEC = "src/main/java/io/flomd/table/CommandCodec.java";

    /** The prefix of a system property that is set when the table reaches a level. */
    private static final String REACHED = "reached.";

    static final List<Change> CHANGES = List.of(
            Change.value("src/main/java/io/flomd/table/LockTable.java", "NEWEST_LEVEL", LEVEL),
            // Recompile these classes without changes, because the compiler has inlined NEWEST_LEVEL into them.
            Change.none("src/main/java/io/flomd/table/SnapshotReader.java"),
            Change.none("src/main/java/io/flomd/cluster/ClusterState.java"),
            Change.none("src/main/java/io/flomd/config/ClusterNode.java"),
            new Change(
                    "src/main/java/io/flomd/table/TableState.java",
                    "<init>",
                    "level",
                    "(System.setProperty(\"" + REACHED + "\" + level, \"\") == null ? $ : $)"),
            new Change(
                    "src/main/java/io/flomd/table/CommandApplier.java",
                    "onRaiseLevel",
                    "nowMicros",
                    "(System.setProperty(\"" + REACHED + "\" + command.level(), \"\") == null ? $ : $)"),
            new Change(CODEC, "read", "IDENTIFY", "$, 99"),
            new Change(
                    CODEC,
                    "onIdentify",
                    "IDENTIFY",
                    "(System.getProperty(\"" + REACHED + LEVEL + "\") == null || System.out.append(\"" + NEW_COMMAND
                            + "\\n\") == null ? $ : 99)"));

    private NextRelease() {}
}
