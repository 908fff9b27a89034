package io.flomd.testing;

/**
 * Names for the server's answers to lock requests, in the short form {@code step/return code} that the test clients
 * produce. Step 16 is the immediate answer to a request. Steps 24 and 32 are sent later.
 */
public final class Answers {
    /** The lock is granted at once. */
    public static final String GRANTED = "16/0";

    /** A lease operation has succeeded. The code is the same as for a granted lock. */
    public static final String OK = "16/0";

    /** The request waits in the queue of the resource. */
    public static final String ENQUEUED = "16/1";

    /** The request waits until another client creates the resource. */
    public static final String WAITING_FOR_CREATION = "16/2";

    /** The request is refused for a reason other than a conflict, for example because its lease has expired. */
    public static final String CANNOT_LOCK = "16/3";

    /** The request is refused, typically because the resource is locked and the client does not wait. */
    public static final String BUSY = "16/4";

    /** The request is refused, typically because the resource does not exist and the client does not wait. */
    public static final String CANNOT_WAIT = "16/5";

    /** The resource can never satisfy the request. */
    public static final String IMPOSSIBLE = "16/6";

    /** The resource name is invalid. */
    public static final String INVALID_NAME = "16/-14";

    /** An attribute of the request has an invalid value. */
    public static final String INVALID_OPTION = "16/-5";

    /** A waiting request is granted. */
    public static final String GRANTED_LATER = "24/0";

    /** The resource that a request was waiting for has been created, and the request is now in its queue. */
    public static final String ENQUEUED_LATER = "24/1";

    /** The server notifies the client that its lease has expired or was revoked. */
    public static final String CANNOT_LOCK_LATER = "32/3";

    /** A waiting request is refused, or a lease has lost a lock. */
    public static final String BUSY_LATER = "32/4";

    /** A waiting request turns out to be impossible to satisfy. */
    public static final String IMPOSSIBLE_LATER = "32/6";

    private Answers() {}
}
