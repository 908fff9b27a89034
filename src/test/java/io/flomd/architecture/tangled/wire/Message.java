package io.flomd.architecture.tangled.wire;

import io.flomd.architecture.tangled.Application;
import io.flomd.architecture.tangled.resource.ResourceName;
import io.flomd.architecture.tangled.table.LockTable;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Violation: a wire message uses the lock table, a framework and the application class. */
public final class Message {
    public @Nullable ResourceName allowed;
    public @Nullable LockTable table;
    public @Nullable ByteBuf buffer;
    public @Nullable Application application;
}
