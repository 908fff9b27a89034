package io.flomd.config.settings;

import org.jspecify.annotations.Nullable;

/** Thrown if the server cannot start with its settings. The message is a single line meant for the user. */
public final class StartException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StartException(String message) {
        this(message, null);
    }

    public StartException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
