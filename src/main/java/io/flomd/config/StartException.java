package io.flomd.config;

import org.jspecify.annotations.Nullable;

/** Thrown if the server cannot start with its settings. The message is a single line meant for the user. */
final class StartException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StartException(String message) {
        this(message, null);
    }

    StartException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
