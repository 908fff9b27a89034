package io.flomd.engine;

import io.flomd.table.LockEffect.SessionEffect;

/** Receives the effects of one session. Must not block, because other sessions wait for the caller. */
@FunctionalInterface
public interface EffectSink {
    void accept(SessionEffect effect);
}
