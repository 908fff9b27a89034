package io.flomd.table;

import io.flomd.resource.ResourceName;

/**
 * Position of the last item on a page.
 *
 * @param name resource, which may not exist yet
 * @param number ascending number of the item among those of its kind
 */
public record ViewCursor(ResourceName name, Kind kind, long number) {
    /** Items of a resource, in the order of a view. */
    public enum Kind {
        RESOURCE,
        HOLDER,
        WAITER,
        /** A request that waits for creation. */
        AWAITED,
        END
    }

    /** Returns the position after the last item of the resource. */
    public static ViewCursor after(ResourceName name) {
        return new ViewCursor(name, Kind.END, 0);
    }

    /** Whether the resource may have more items. */
    public boolean isInside() {
        return kind != Kind.END;
    }
}
