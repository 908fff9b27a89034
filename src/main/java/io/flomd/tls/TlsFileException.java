package io.flomd.tls;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if one of {@link TlsFiles} cannot be used. The message names the file and the reason.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class TlsFileException extends Exception {
    private static final long serialVersionUID = 1L;

    private final Role role;

    public enum Role {
        CERTIFICATE,
        PRIVATE_KEY,
        CA_CERTIFICATE
    }

    TlsFileException(Role role, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.role = role;
    }

    public Role role() {
        return role;
    }
}
