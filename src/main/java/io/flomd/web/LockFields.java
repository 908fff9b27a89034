package io.flomd.web;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.AcquireOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the properties of a lock that the operator API and the lease API both show. */
public final class LockFields {
    private LockFields() {}

    /** Returns null for 0. */
    public static @Nullable Integer priority(AcquireOptions options) {
        return options.priority() == 0 ? null : options.priority();
    }

    /** @param element one or, of a set, several elements separated by blanks */
    public static @Nullable List<String> elements(ResourceName name, @Nullable String element) {
        return element == null
                ? null
                : name.type() == ResourceType.SET ? List.of(element.split(" ")) : List.of(element);
    }
}
