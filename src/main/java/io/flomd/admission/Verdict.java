package io.flomd.admission;

import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockTimes;

/** The result of {@link Admission}. Each interface only translates it to its own protocol. */
public sealed interface Verdict {
    /** The request may be submitted to the engine. */
    record Admitted(LockTimes times) implements Verdict {}

    /**
     * A value is not allowed.
     *
     * @param parameter the name of the value in the FLoM protocol
     * @param value a time in milliseconds, or a flag
     * @param allowed describes the allowed values
     */
    record Invalid(String parameter, long value, String allowed) implements Verdict {}

    /** An access rule denies this lock of the request. */
    record Denied(AcquireRequest lock) implements Verdict {}

    /** The client's token has been removed, so it may begin nothing new. */
    record TokenRemoved() implements Verdict {
        public static final String REASON = "the token has been removed from the server";
    }

    /** The server is shutting down, and accepts no new requests. */
    record Draining() implements Verdict {}
}
