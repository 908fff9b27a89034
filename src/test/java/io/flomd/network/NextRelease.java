package io.flomd.network;

import io.flomd.table.LockTable;
import io.flomd.testing.ChangedSource.Change;
import java.util.List;

/**
 * What the next release may look like: it knows one level more, and from then on gives commands of a kind that this one
 * cannot read.
 */
final class NextRelease {
    static final String VERSION = "99.1";
    static final int LEVEL = LockTable.NEWEST_LEVEL + 1;
    /** What a process has logged that has given a new command. */
    static final String NEW_COMMAND = "a command of the new kind";

    private static final String CODEC = "src/main/java/io/flomd/table/CommandCodec.java";

    /** A property that is there when the table has had this level. */
    private static final String REACHED = "reached.";

    static final List<Change> CHANGES = List.of(
            Change.value("src/main/java/io/flomd/table/LockTable.java", "NEWEST_LEVEL", LEVEL),
            // Classes that have copies of the constant.
            Change.none("src/main/java/io/flomd/table/SnapshotReader.java"),
            Change.none("src/main/java/io/flomd/cluster/ClusterState.java"),
            Change.none("src/main/java/io/flomd/config/ClusterNode.java"),
            new Change(
                    "src/main/java/io/flomd/table/TableState.java",
                    "<init>",
                    "level",
                    "System.setProperty(\"" + REACHED + "\" + level, \"\"); $"),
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
