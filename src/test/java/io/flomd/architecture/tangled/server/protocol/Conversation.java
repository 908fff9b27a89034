package io.flomd.architecture.tangled.server.protocol;

import io.flomd.architecture.tangled.engine.Engine;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Violation: the conversation depends on its transport. */
public final class Conversation {
    public @Nullable Engine allowed;
    public @Nullable Channel channel;
    public @Nullable Mono<Object> mono;
}
