package io.flomd.cluster;

/** Thrown when a membership change is refused. The message tells users why. */
public final class RefusedChangeException extends Exception {
    private static final long serialVersionUID = 1L;

    public RefusedChangeException(String message) {
        super(message);
    }
}
