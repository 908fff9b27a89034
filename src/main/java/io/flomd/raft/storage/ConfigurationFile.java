package io.flomd.raft.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code raft-meta.conf}, which holds the last applied configuration. It exists once an entry has been
 * committed. After that configuration has been purged from the log, only this file knows the voters.
 */
public record ConfigurationFile(Path path) {
    /** Returns the file that belongs to the log files in this folder. */
    public static ConfigurationFile in(Path folder) {
        return new ConfigurationFile(folder.resolve("raft-meta.conf"));
    }

    /** Returns the configuration, or null if the file is missing or a failed write has left it incomplete. */
    public @Nullable LogEntryProto read() throws IOException {
        if (!Files.exists(path)) {
            return null;
        }
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(path));
            return entry.hasConfigurationEntry() ? entry : null;
        } catch (InvalidProtocolBufferException incomplete) {
            return null;
        }
    }

    /** Replaces the file atomically. */
    public void write(LogEntryProto configuration) throws IOException {
        DurableFiles.write(path, configuration.toByteArray());
    }
}
