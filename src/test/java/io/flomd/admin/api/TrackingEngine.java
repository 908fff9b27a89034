package io.flomd.admin.api;

import io.flomd.engine.EffectSink;
import io.flomd.engine.EngineDecorator;
import io.flomd.engine.LeaseHandle;
import io.flomd.engine.LockEngine;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import java.lang.reflect.Proxy;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** An engine that tracks which lease handles are open. */
public final class TrackingEngine extends EngineDecorator {
    public final Set<LeaseHandle> open = ConcurrentHashMap.newKeySet();

    /** Number of further lease handles that the engine will open before it refuses. */
    public final AtomicInteger handlesLeft = new AtomicInteger(Integer.MAX_VALUE);

    public final AtomicInteger renewals = new AtomicInteger();
    /** If not null, operator commands are collected here instead of being applied, which simulates a slow cluster. */
    public volatile @Nullable Queue<LongFunction<LockCommand>> unapplied;

    public TrackingEngine(LockEngine engine) {
        super(engine);
    }

    @Override
    public void submit(LongFunction<LockCommand> command) {
        Queue<LongFunction<LockCommand>> later = unapplied;
        if (later == null) {
            super.submit(command);
        } else {
            later.add(command);
        }
    }

    @Override
    public @Nullable LeaseHandle leaseHandle(LeaseKey lease, EffectSink sink) {
        LeaseHandle handle = handlesLeft.getAndDecrement() > 0 ? super.leaseHandle(lease, sink) : null;
        if (handle == null) {
            return null;
        }
        open.add(handle);
        return (LeaseHandle) Proxy.newProxyInstance(
                LeaseHandle.class.getClassLoader(), new Class<?>[] {LeaseHandle.class}, (proxy, called, given) -> {
                    Object result = called.invoke(handle, given);
                    if (called.getName().equals("close")) {
                        open.remove(handle);
                    } else if (called.getName().equals("renew")) {
                        renewals.incrementAndGet();
                    }
                    return result;
                });
    }
}
