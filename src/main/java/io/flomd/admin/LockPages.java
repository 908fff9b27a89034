package io.flomd.admin;

import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.engine.TablePages;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.ViewCursor;
import io.flomd.table.model.ViewQuery;
import io.flomd.table.model.ViewQuery.Part;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Iterates lazily over the pages of a listing: first the resources, then the requests that wait for a resource to be
 * created. There is always at least one page, which may be empty.
 */
final class LockPages implements Iterator<LockPages.Page> {
    private final LockEngine engine;
    private final EngineClock clock;
    private final TablePages pages;
    /** Page that {@link #skipEmpty} has already read. */
    private @Nullable LockPage ready;

    private @Nullable Predicate<SessionInfo> wanted;

    LockPages(LockEngine engine, EngineClock clock, ViewQuery query) {
        this.engine = engine;
        this.clock = clock;
        this.pages = new TablePages(engine, query.only(Part.RESOURCES));
    }

    @Override
    public boolean hasNext() {
        return ready != null || pages.hasNext();
    }

    @Override
    public Page next() {
        LockPage page = ready == null ? pages.next() : ready;
        ready = null;
        // Use the current time if it is later than the page's time. The page carries the time of the table's last
        // command, which may be long ago if the table is idle.
        long atMicros = Math.max(page.view().atMicros(), clock.nowMicros());
        return new Page(page, atMicros, engine.cutOffMicros(), engine.nodeNames(), wanted);
    }

    /** Restricts all following pages to the locks and requests of the matching clients. */
    LockPages only(Predicate<SessionInfo> clients) {
        wanted = clients;
        return this;
    }

    /** Skips leading empty pages, and returns whether any page has content. Call it before {@link #next}. */
    boolean skipEmpty() {
        while (pages.hasNext()) {
            LockPage page = pages.next();
            ready = page;
            if (!page.view().resources().isEmpty()
                    || !page.view().awaitingCreation().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /**
     * One page of holders and waiters, for a listing.
     *
     * @param atMicros in microseconds since the epoch
     * @param cutOffMicros time since the node was partitioned from its cluster; 0 if it is connected
     * @param nodeNames names of the cluster's nodes by node id; empty outside a cluster
     * @param wanted selects the clients whose locks are shown; null for all
     */
    record Page(
            LockPage page,
            long atMicros,
            long cutOffMicros,
            Map<Integer, String> nodeNames,
            @Nullable Predicate<SessionInfo> wanted) {
        record Row(LockView.Resource resource, List<Claim> holders, List<Claim> waiters) {
            boolean isUnused() {
                return holders.isEmpty() && waiters.isEmpty();
            }
        }

        List<Row> resources() {
            return page.view().resources().stream()
                    .map(resource -> new Row(
                            resource,
                            wanted(resource.holders().stream().map(holder -> Claim.of(holder, page))),
                            wanted(resource.waiters().stream().map(waiter -> Claim.of(waiter, page)))))
                    .filter(row -> wanted == null || !row.isUnused())
                    .toList();
        }

        List<Claim> awaitingCreation() {
            return wanted(page.view().awaitingCreation().stream().map(waiter -> Claim.of(waiter, page)));
        }

        private List<Claim> wanted(Stream<Claim> claims) {
            return claims.filter(claim -> wanted == null
                            || claim.client() == null
                            || wanted.test(claim.client().info()))
                    .toList();
        }

        /** Returns the node that the client is connected to, or null outside a cluster. */
        @Nullable
        String node(Claim claim) {
            return nodeNames.get(claim.lock().session().nodeId());
        }

        /** Whether the last resource may continue on the next page. */
        boolean isContinued() {
            ViewCursor next = page.next();
            return next != null && next.isInside();
        }
    }
}
