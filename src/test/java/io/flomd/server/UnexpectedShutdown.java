package io.flomd.server;

import java.util.function.Consumer;

/** Fails if a client shuts the server down. */
final class UnexpectedShutdown implements Consumer<Boolean> {
    @Override
    public void accept(Boolean immediate) {
        throw new AssertionError("nobody may");
    }
}
