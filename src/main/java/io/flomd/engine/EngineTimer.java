package io.flomd.engine;

/**
 * Calls the engine when its earliest deadline is reached. The timer does not hold the engine's lock during that
 * callback. In contrast, the engine holds its lock whenever it calls a method of the timer.
 */
public interface EngineTimer extends AutoCloseable {
    /** Sets the callback; called once, before {@link #set}. */
    void start(Runnable onDue);

    /**
     * Sets the time of the next callback, replacing any earlier setting. The callback may happen slightly early.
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
