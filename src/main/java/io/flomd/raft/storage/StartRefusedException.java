package io.flomd.raft.storage;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if a node cannot start with its settings or its data directory. The message tells the operator why. */
public final class StartRefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    public StartRefusedException(String message) {
        super(message);
    }

    private StartRefusedException(Path log, Throwable cause) {
        super("the log in " + log + " cannot be opened: " + cause, cause);
    }

    /**
     * Unwraps a failure that Ratis reports. If the failure's causes include a {@code StartRefusedException} or
     * {@link DamagedFileException}, returns the first of them. Otherwise, returns a new exception for the root cause.
     */
    public static IOException of(Path log, Throwable failure) {
        Throwable cause = failure;
        while (!(cause instanceof StartRefusedException) && !(cause instanceof DamagedFileException)) {
            if (cause.getCause() == null) {
                return new StartRefusedException(log, cause);
            }
            cause = cause.getCause();
        }
        return (IOException) cause;
    }
}
