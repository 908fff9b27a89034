package io.flomd.wire;

/**
 * Thrown for bytes that are not a message of the protocol. The connection cannot be read any further.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class MalformedMessageException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Reason in logs and in the counter of protocol errors. */
    public enum Reason {
        TOO_LONG,
        /** The bytes are not UTF-8, or not the protocol's subset of XML. */
        NOT_XML,
        WRONG_LEVEL,
        /** No message has this verb and step. */
        UNKNOWN_MESSAGE,
        /** An element or attribute is not allowed here. */
        UNEXPECTED_CONTENT,
        /** A required element or attribute is missing. */
        MISSING_CONTENT,
        /** A number does not fit in 32 bits. */
        BAD_NUMBER
    }

    private final Reason reason;

    /** @param detail what was found and what is allowed, for the log */
    public MalformedMessageException(Reason reason, String detail) {
        super(detail, null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
