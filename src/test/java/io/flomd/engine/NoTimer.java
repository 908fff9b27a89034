package io.flomd.engine;

/** A timer that never fires, for tests that do not depend on deadlines. */
public class NoTimer implements EngineTimer {
    @Override
    public void start(Runnable onDue) {}

    @Override
    public void set(long deadlineMicros) {}

    @Override
    public void fired() {}

    @Override
    public void close() {}
}
