package io.flomd.table.model;

import io.flomd.resource.ResourceName;
import org.jspecify.annotations.Nullable;

/**
 * Selects a part of a table. Resources are sorted by the bytes of their names.
 *
 * @param part resources, requests that wait for creation, or both
 * @param name if not null, selects only this resource and the requests that wait for its creation. For a path, its
 *     ancestors and descendants are selected too
 * @param prefix only resources whose names begin with this text; hierarchical ones are named by their first level
 * @param session only what this session holds or waits for, or null
 * @param after position after which the page begins; null for the first page
 * @param limit maximum size of a page, 1 or more: each resource, holder and waiter counts 1, plus 1 for each
 *     {@value #NAME_BYTES} bytes of its name
 * @param withChildren whether a name also selects the locks that were requested by it and run under another lock
 */
public record ViewQuery(
        Part part,
        @Nullable ResourceName name,
        String prefix,
        @Nullable SessionId session,
        @Nullable ViewCursor after,
        int limit,
        boolean withChildren) {
    public static final int NAME_BYTES = 128;

    public enum Part {
        EVERYTHING,
        /** Existing resources with their holders and waiters. */
        RESOURCES,
        /** Requests that wait for creation. */
        AWAITED_CREATIONS
    }

    /** @throws IllegalArgumentException if the limit is less than 1, or both a name and a session are given */
    public ViewQuery {
        if (limit < 1) {
            throw new IllegalArgumentException("the limit of a page is " + limit + ", but must be 1 or more");
        }
        if (name != null && session != null) {
            throw new IllegalArgumentException("a view can select a name or a session, but not both");
        }
    }

    public static ViewQuery all(int limit) {
        return new ViewQuery(Part.EVERYTHING, null, "", null, null, limit, false);
    }

    /** Selects one resource. If the name is a path, selects that path with its ancestors and descendants. */
    public static ViewQuery ofName(ResourceName name, int limit) {
        return new ViewQuery(Part.EVERYTHING, name, "", null, null, limit, false);
    }

    /** Like {@link #ofName}, but also selects child locks by the names that their clients requested. */
    public static ViewQuery ofRequestedName(ResourceName name, int limit) {
        return new ViewQuery(Part.EVERYTHING, name, "", null, null, limit, true);
    }

    public static ViewQuery ofPrefix(String prefix, int limit) {
        return new ViewQuery(Part.EVERYTHING, null, prefix, null, null, limit, false);
    }

    public static ViewQuery ofSession(SessionId session, int limit) {
        return new ViewQuery(Part.EVERYTHING, null, "", session, null, limit, false);
    }

    /** Returns a query for the first page of only the given part. */
    public ViewQuery only(Part wanted) {
        return new ViewQuery(wanted, name, prefix, session, null, limit, withChildren);
    }

    public ViewQuery after(ViewCursor place) {
        return new ViewQuery(part, name, prefix, session, place, limit, withChildren);
    }

    /**
     * Returns the query for the next page, or null after the last page. After the last page of resources, it continues
     * with the requests that wait for creation.
     */
    public @Nullable ViewQuery next(LockPage page) {
        ViewCursor place = page.next();
        if (place != null) {
            return after(place);
        }
        return part == Part.RESOURCES ? only(Part.AWAITED_CREATIONS) : null;
    }
}
