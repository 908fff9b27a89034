package io.flomd.raft.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.SizeInBytes;

/** The folder in which Ratis keeps the log of one cluster. Use this class only while Ratis has not opened the log. */
public record LogFolder(Path path) {

    /** The file in which Ratis stores the current term and this node's vote. */
    private static final String METADATA = "raft-meta";

    /** The file in which Ratis stores the last applied configuration. It exists once an entry has been committed. */
    private static final String CONFIGURATION = "raft-meta.conf";

    private static final String SNAPSHOTS = "sm";

    private Path current() {
        return path.resolve("current");
    }

    /** Creates an empty log. */
    public void create() throws IOException {
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(path.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build()) {
            storage.initialize();
        }
    }

    /**
     * Checks that a member's log exists and is intact. If the log were missing, Ratis would silently create an empty
     * one, and the node would forget its votes and the locks.
     *
     * @throws StartRefusedException if the log is missing
     * @throws DamagedFileException if the log is damaged
     */
    public void check() throws IOException {
        if (!Files.exists(current().resolve(METADATA))) {
            throw missing(current().resolve(METADATA) + " does not exist");
        }
        if (Files.exists(current().resolve(CONFIGURATION)) && isEmpty()) {
            throw missing(path + " has neither entries nor a snapshot");
        }
        LogRecovery.check(current());
    }

    private static StartRefusedException missing(String what) {
        return new StartRefusedException(what + ", although this node previously had a log: files are missing. Copy"
                + " the whole"
                + " data directory again, or empty it and add this node to the cluster again");
    }

    private boolean isEmpty() throws IOException {
        // A crash during the installation of a snapshot can leave the snapshot folder with a suffix in its name.
        for (Path folder : children(path)) {
            if (folder.getFileName().toString().startsWith(SNAPSHOTS)
                    && !children(folder).isEmpty()) {
                return false;
            }
        }
        return LogFile.all(current()).isEmpty();
    }

    /**
     * Deletes the unused logs in {@code parent}. Such a log remains if the node crashed just before it became a member.
     *
     * @throws StartRefusedException if one of the logs has entries
     */
    public static void deleteUnused(Path parent) throws IOException {
        for (Path log : children(parent)) {
            if (!new LogFolder(log).isEmpty()) {
                throw new StartRefusedException(log + " contains a log, although the file 'node' says that this node"
                        + " has none:"
                        + " files are missing or mixed up. Copy the whole data directory again, or empty it");
            }
            FileUtils.deleteFully(log);
        }
    }

    /** Returns the files in a folder, or an empty list if the folder does not exist. */
    public static List<Path> children(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> found = Files.list(folder)) {
            return found.toList();
        }
    }

    /** Returns the highest term that this node has seen. */
    public long term() throws IOException {
        return Long.parseLong(PropertiesFile.values(Files.readAllBytes(current().resolve(METADATA)))
                .getProperty("term", "0"));
    }

    /** Returns the voters of the last applied configuration. */
    public List<RaftPeer> voters() throws IOException {
        Path file = current().resolve(CONFIGURATION);
        return Files.exists(file)
                ? ProtoUtils.toRaftPeers(LogEntryProto.parseFrom(Files.readAllBytes(file))
                        .getConfigurationEntry()
                        .getPeersList())
                : List.of();
    }

    /**
     * Overwrites the set of voters without consensus, for a recovery. The new configuration gets an index after the
     * last entry, so it overrides the configurations in the log.
     */
    public void forceVoters(List<RaftPeer> voters) throws IOException {
        List<LogFile> files = LogFile.all(current());
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setIndex(files.isEmpty() ? 0 : files.get(files.size() - 1).last() + 1)
                .setConfigurationEntry(
                        RaftConfigurationProto.newBuilder().addAllPeers(ProtoUtils.toRaftPeerProtos(voters)))
                .build();
        DurableFiles.write(current().resolve(CONFIGURATION), entry.toByteArray());
    }
}
