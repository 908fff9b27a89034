package io.flomd.engine;

import io.flomd.table.model.LockEffect.SessionEffect;

/**
 * Receives the effects of one session. An implementation must not block, because the calling thread also serves other
 * sessions.
 */
@FunctionalInterface
public interface EffectSink {
    void accept(SessionEffect effect);
}
