package io.flomd.raft.storage;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if a file in the data directory is corrupt. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1L;

    public DamagedFileException(Path file, long offset, String problem) {
        super(file + " is damaged at offset " + offset + ": " + problem);
    }
}
