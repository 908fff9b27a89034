package io.flomd.architecture.tangled.engine;

import io.flomd.architecture.tangled.table.LockTable;
import io.flomd.architecture.tangled.wire.Message;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.context.SmartLifecycle;

/** Violation: the engine uses wire messages, Spring and Ratis. */
public final class Engine {
    public @Nullable LockTable allowed;
    public @Nullable Logger allowedToo;
    public @Nullable Message message;
    public @Nullable SmartLifecycle bean;
    public @Nullable RaftPeerId peer;
}
