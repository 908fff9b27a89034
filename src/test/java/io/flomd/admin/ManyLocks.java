package io.flomd.admin;

import io.flomd.engine.DeadlineTimer;
import io.flomd.engine.EngineClock;
import io.flomd.engine.EngineDecorator;
import io.flomd.engine.LockSession;
import io.flomd.engine.StandaloneEngine;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.ViewQuery;
import io.flomd.table.timestamp.TableZone;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** An engine that counts how many locks are read from it. */
final class ManyLocks extends EngineDecorator {
    final AtomicInteger pages = new AtomicInteger();
    final AtomicInteger claims = new AtomicInteger();
    final AtomicInteger mostOnAPage = new AtomicInteger();
    final Set<String> threads = ConcurrentHashMap.newKeySet();

    ManyLocks() {
        super(new StandaloneEngine(
                new LockTable(LockLimits.INITIAL, TableZone.UTC, 1),
                EngineClock.WALL,
                new DeadlineTimer(EngineClock.WALL),
                0,
                (command, effects) -> {},
                (where, cause) -> {
                    throw new AssertionError(where, cause);
                }));
    }

    LockSession session() {
        return Objects.requireNonNull(open(new SessionInfo("tcp", "127.0.0.1:4711", null, 0), effect -> {}));
    }

    static void lock(LockSession session, String name) {
        session.acquire(new AcquireRequest(ResourceName.of(name), LockMode.EX, 0, true, true, 0));
    }

    static void awaitCreation(LockSession session, String name) {
        session.acquire(new AcquireRequest(ResourceName.of(name), LockMode.EX, 0, true, false, 0));
    }

    @Override
    public LockPage view(ViewQuery query) {
        LockPage page = engine.view(query);
        int count = page.view().awaitingCreation().size();
        for (LockView.Resource resource : page.view().resources()) {
            count += resource.holders().size() + resource.waiters().size();
        }
        pages.incrementAndGet();
        claims.addAndGet(count);
        mostOnAPage.accumulateAndGet(count, Math::max);
        threads.add(Thread.currentThread().getName());
        return page;
    }
}
