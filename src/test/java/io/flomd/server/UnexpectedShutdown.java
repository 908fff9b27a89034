package io.flomd.server;

import java.util.function.Consumer;

/** A shutdown callback that fails the test, for servers that no client should shut down. */
public final class UnexpectedShutdown implements Consumer<Boolean> {
    @Override
    public void accept(Boolean immediate) {
        throw new AssertionError("nobody may");
    }
}
