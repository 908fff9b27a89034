package io.flomd.json;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A text is not the expected JSON, or exceeds a limit. Unlike after a broken connection, asking again does not help.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class InvalidJsonException extends IOException {
    private static final long serialVersionUID = 1;

    InvalidJsonException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
