package io.flomd.table;

import io.flomd.resource.ResourceName;
import java.util.Objects;

/** Lets tests check whether a resource of a table has deferred work that is due. */
final class DueResources {
    private DueResources() {}

    static boolean isDue(LockTable table, ResourceName name) {
        return Objects.requireNonNull(table.resources.get(name)).isDue(table.context);
    }
}
