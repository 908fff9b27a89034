package io.flomd.wire;

import org.jspecify.annotations.Nullable;

/**
 * The attributes with which a client accepts the promises of a stopping server.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param number the promise that the client resumes, or otherwise the highest one that it has given up; 0 for none
 * @param resume {@code ATTEMPT@SECRET} if the client resumes the session of an earlier connection, otherwise null
 * @param boot identifies the client's host until its next reboot; not positive if it is missing or invalid
 */
public record PromiseAttributes(long number, @Nullable String resume, long boot) {
    /** The client accepts promises, and has not given one up. */
    public static final PromiseAttributes ACCEPTS = new PromiseAttributes(0, null);

    public PromiseAttributes(long number, @Nullable String resume) {
        this(number, resume, 0);
    }
}
