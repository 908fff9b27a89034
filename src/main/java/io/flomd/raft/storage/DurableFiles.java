package io.flomd.raft.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** Writes and renames files with fsync. */
public final class DurableFiles {
    private DurableFiles() {}

    /**
     * Renames a file atomically, replacing the target, and syncs the target's directory. The file must already be
     * synced.
     */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        force(to.toAbsolutePath().resolveSibling(""));
    }

    /** Writes a small file atomically: after a crash it has either its old or its new content. */
    public static void write(Path file, byte[] content) throws IOException {
        // Ratis may be writing the same file, and its drafts end in ".tmp".
        Path draft = file.resolveSibling(file.getFileName() + ".draft");
        Files.write(draft, content);
        force(draft);
        rename(draft, file);
    }

    /** Syncs a file's content, or a directory's entries, to disk. */
    public static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    public static void forceAll(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            List<Path> all;
            try (Stream<Path> found = Files.walk(directory)) {
                all = found.toList();
            }
            for (Path path : all) {
                force(path);
            }
        }
    }
}
