package io.flomd.client.connection;

/** Thrown if a server does not answer a request in time. */
final class NoAnswerException extends Exception {
    private static final long serialVersionUID = 1L;

    NoAnswerException() {
        super("no answer", null, false, false);
    }
}
