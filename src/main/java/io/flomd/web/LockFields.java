package io.flomd.web;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.AcquireOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts lock properties to their JSON values. The operator API and the lease API share these conversions. */
public final class LockFields {
    private LockFields() {}

    /** Returns the priority, or null for the default priority 0, which responses omit. */
    public static @Nullable Integer priority(AcquireOptions options) {
        return options.priority() == 0 ? null : options.priority();
    }

    /** Splits the element of a lock into a list. A lock on a set may have several elements, separated by spaces. */
    public static @Nullable List<String> elements(ResourceName name, @Nullable String element) {
        return element == null
                ? null
                : name.type() == ResourceType.SET ? List.of(element.split(" ")) : List.of(element);
    }
}
