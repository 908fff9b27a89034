package io.flomd.cluster;

import io.flomd.engine.EngineObserver;
import io.flomd.engine.LockEngine;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the promises to clients that ran on this node's host before it rebooted, whichever node has made them (ADR-28).
 * It looks for them in each epoch, because the commands of the previous one may have been lost.
 */
public final class RebootedHolders implements EngineObserver {
    private static final Logger LOG = LoggerFactory.getLogger(RebootedHolders.class);

    private final List<Long> endedBoots;
    private final Supplier<LockEngine> engine;
    private final Executor background;

    /** Lets one search cover all promises of a log entry. */
    private final AtomicBoolean isSearchDue = new AtomicBoolean();

    /**
     * @param endedBoots the boots of this host that are certainly over
     * @param background calls the engine, which an observer must not do itself
     */
    public RebootedHolders(List<Long> endedBoots, Supplier<LockEngine> engine, Executor background) {
        this.endedBoots = endedBoots;
        this.engine = engine;
        this.background = background;
    }

    @Override
    public void onNode(int node) {
        searchSoon();
    }

    /** A node that has not noticed the reboot yet can still make a promise to such a client. */
    @Override
    public void onApplied(LockCommand command, List<LockEffect> effects) {
        if (command instanceof LockCommand.MakePromise made && endedBoots.contains(made.boot())) {
            searchSoon();
        }
    }

    private void searchSoon() {
        if (!isSearchDue.getAndSet(true)) {
            background.execute(this::endPromises);
        }
    }

    private void endPromises() {
        List<LockCommand.EndPromise> ends = engine.get().query(table -> {
            isSearchDue.set(false);
            return endedBoots.stream()
                    .flatMap(boot -> table.promiseEndsOf(boot).stream())
                    .toList();
        });
        ends.forEach(end -> engine.get().submit(now -> end));
        if (!ends.isEmpty()) {
            LOG.info("this host has rebooted, so {} of its sessions end after their usual timeout", ends.size());
        }
    }
}
