package io.flomd.engine;

/** Terminates the process after a fatal error, because a server with inconsistent state must not continue (ADR-10). */
@FunctionalInterface
public interface FatalErrorHandler {
    /**
     * Terminates the process. The method may return before the process has exited. Thread-safe.
     *
     * @param where the part that failed, for the log
     */
    void onFatalError(String where, Throwable cause);
}
