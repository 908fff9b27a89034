package io.flomd.table;

import io.flomd.resource.ResourceName;
import java.util.Objects;

/** Finds resources of a table that have work left. */
final class DueResources {
    private DueResources() {}

    static boolean isDue(LockTable table, ResourceName name) {
        return Objects.requireNonNull(table.resources.get(name)).isDue(table.context);
    }
}
