package io.flomd.raft;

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

/** The folder in which Ratis keeps the log of one cluster. Ratis must not have it open. */
record LogFolder(Path path) {

    /** File with the current term and the vote. */
    private static final String METADATA = "raft-meta";

    /** File with the last applied configuration. It exists once the log has had a committed entry. */
    private static final String CONFIGURATION = "raft-meta.conf";

    private static final String SNAPSHOTS = "sm";

    private Path current() {
        return path.resolve("current");
    }

    /** Creates an empty log. */
    void create() throws IOException {
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(path.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build()) {
            storage.initialize();
        }
    }

    /**
     * Checks the log of a member. Ratis would silently create an empty one, and the node would forget its votes and its
     * locks.
     *
     * @throws StartRefusedException if the log is missing
     * @throws DamagedFileException if it is damaged
     */
    void check() throws IOException {
        if (!Files.exists(current().resolve(METADATA))) {
            throw missing(current().resolve(METADATA) + " does not exist");
        }
        if (Files.exists(current().resolve(CONFIGURATION)) && isEmpty()) {
            throw missing(path + " has neither entries nor a snapshot");
        }
        LogRecovery.check(current());
    }

    private static StartRefusedException missing(String what) {
        return new StartRefusedException(what + ", although this node has had a log: files are missing. Copy the whole"
                + " data directory again, or empty it and add this node to the cluster again");
    }

    private boolean isEmpty() throws IOException {
        // A crash while a snapshot is installed can leave the folder of the snapshots under another name.
        for (Path folder : children(path)) {
            if (folder.getFileName().toString().startsWith(SNAPSHOTS)
                    && !children(folder).isEmpty()) {
                return false;
            }
        }
        return LogFile.all(current()).isEmpty();
    }

    /**
     * Deletes the logs in this folder, which a crash has left before the node became a member.
     *
     * @throws StartRefusedException if one of them has entries
     */
    static void deleteUnused(Path parent) throws IOException {
        for (Path log : children(parent)) {
            if (!new LogFolder(log).isEmpty()) {
                throw new StartRefusedException(log + " has a log, although the file node says that this node has none:"
                        + " files are missing or mixed up. Copy the whole data directory again, or empty it");
            }
            FileUtils.deleteFully(log);
        }
    }

    /** Returns the files in a folder; none if it does not exist. */
    static List<Path> children(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> found = Files.list(folder)) {
            return found.toList();
        }
    }

    /** Returns the highest term that this node has seen. */
    long term() throws IOException {
        return Long.parseLong(NodeRecord.values(Files.readAllBytes(current().resolve(METADATA)))
                .getProperty("term", "0"));
    }

    /** Returns the voters of the last applied configuration. */
    List<RaftPeer> voters() throws IOException {
        Path file = current().resolve(CONFIGURATION);
        return Files.exists(file)
                ? ProtoUtils.toRaftPeers(LogEntryProto.parseFrom(Files.readAllBytes(file))
                        .getConfigurationEntry()
                        .getPeersList())
                : List.of();
    }

    /** Replaces the voters. The new configuration has an index after all entries, so it overrides those in the log. */
    void forceVoters(List<RaftPeer> voters) throws IOException {
        List<LogFile> files = LogFile.all(current());
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setIndex(files.isEmpty() ? 0 : files.get(files.size() - 1).last() + 1)
                .setConfigurationEntry(
                        RaftConfigurationProto.newBuilder().addAllPeers(ProtoUtils.toRaftPeerProtos(voters)))
                .build();
        DurableFiles.write(current().resolve(CONFIGURATION), entry.toByteArray());
    }
}
