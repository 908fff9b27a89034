package io.flomd.json;

import java.io.IOException;

/**
 * A JSON value exceeds the size limit. Unlike after a broken or garbled response, asking again does not help.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class JsonTooLongException extends IOException {
    private static final long serialVersionUID = 1;

    JsonTooLongException(int maxLength) {
        super("a JSON value is longer than the limit of " + maxLength + " characters");
    }
}
