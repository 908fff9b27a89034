package io.flomd.engine;

import io.flomd.table.model.LockPage;
import io.flomd.table.model.ViewQuery;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over all pages of a query: first the resources, and then the requests that wait for a resource to be
 * created. Reads each page on demand, so that other clients are served between pages. Changes made meanwhile may be
 * missed. There is at least one page, which may be empty.
 */
public final class TablePages implements Iterator<LockPage> {
    private final LockEngine engine;
    private @Nullable ViewQuery next;

    public TablePages(LockEngine engine, ViewQuery first) {
        this.engine = engine;
        this.next = first;
    }

    @Override
    public boolean hasNext() {
        return next != null;
    }

    @Override
    public LockPage next() {
        ViewQuery query = next;
        if (query == null) {
            throw new NoSuchElementException();
        }
        LockPage page = engine.view(query);
        next = query.next(page);
        return page;
    }
}
