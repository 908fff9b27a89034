package io.flomd.architecture.tangled.table;

import io.flomd.architecture.tangled.wire.Message;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Violation: the lock table uses wire messages, files and threads. */
public final class LockTable {
    public @Nullable Message message;
    public @Nullable Path file;
    public @Nullable AtomicLong atomic;
}
