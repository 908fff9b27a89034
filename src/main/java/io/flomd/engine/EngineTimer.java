package io.flomd.engine;

/**
 * Calls the engine back at the earliest deadline, without the engine's lock. The engine holds its lock when it calls
 * the timer.
 */
public interface EngineTimer extends AutoCloseable {
    /** Sets the callback; called once, before {@link #set}. */
    void start(Runnable onDue);

    /**
     * Replaces the time of the callback, which may come a little early.
     *
     * @param deadlineMicros microseconds since the epoch; {@link Long#MAX_VALUE} for never
     */
    void set(long deadlineMicros);

    /** Called when the callback has begun, so that the next {@link #set} schedules a new callback. */
    void fired();

    /** Stops all callbacks, except for one that has already begun. */
    @Override
    void close();
}
