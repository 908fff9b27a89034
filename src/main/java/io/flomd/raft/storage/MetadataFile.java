package io.flomd.raft.storage;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.Properties;

/** The file {@code raft-meta}, in which Ratis expects the current term and this node's vote. */
public record MetadataFile(Path path) {
    private static final String TERM = "term";
    private static final String VOTE = "votedFor";

    /** Returns the file that belongs to the log files in this folder. */
    public static MetadataFile in(Path folder) {
        return new MetadataFile(folder.resolve("raft-meta"));
    }

    /** Returns the term, or nothing if the file is incomplete. Releases up to 1.1.0 empty it on a full disk. */
    OptionalLong term() throws IOException {
        Properties values = PropertiesFile.values(Files.readAllBytes(path));
        String term = values.getProperty(TERM, "");
        return term.matches("\\d{1,18}") && values.containsKey(VOTE)
                ? OptionalLong.of(Long.parseLong(term))
                : OptionalLong.empty();
    }

    /** Whether the file is what a failed write leaves. Any other content has an unknown origin, and is not repaired. */
    boolean isTruncated() throws IOException {
        return term().isEmpty()
                && PropertiesFile.values(Files.readAllBytes(path)).stringPropertyNames().stream()
                        .allMatch(key -> TERM.startsWith(key) || VOTE.startsWith(key));
    }

    /**
     * Replaces the file atomically.
     *
     * @param vote the id of the member that has this node's vote in the term; empty if there is none
     */
    public void write(long term, String vote) throws IOException {
        Properties values = new Properties();
        values.setProperty(TERM, Long.toString(term));
        values.setProperty(VOTE, vote);
        StringWriter text = new StringWriter();
        values.store(text, null);
        DurableFiles.write(path, text.toString().getBytes(StandardCharsets.UTF_8));
    }
}
