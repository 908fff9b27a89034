package io.flomd.architecture.tangled.client;

import io.flomd.architecture.tangled.engine.Engine;
import io.flomd.architecture.tangled.table.LockTable;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/** Violation: the client uses classes of the service. */
public final class Client {
    public @Nullable Engine engine;
    public @Nullable LockTable table;
    public @Nullable Channel channel;

    public static long now() {
        return System.nanoTime();
    }
}
