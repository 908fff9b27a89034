package io.flomd.server.protocol;

import io.flomd.resource.ResourceName;
import org.jspecify.annotations.Nullable;

/**
 * Caches parsed resource names, so that a repeated name is parsed only once and can be compared by reference. The cache
 * is two-way set-associative. It is thread-safe without locks, because a thread that sees an outdated slot merely
 * parses the name again.
 */
public final class ResourceNameCache {
    /** Number of cache slots; must be a power of 2. */
    private static final int SLOTS = 4096;

    static final int MAX_BYTES = 128;

    private final @Nullable ResourceName[] known = new ResourceName[SLOTS];

    /**
     * Returns the parsed name, or null if it is invalid. The argument has one character per byte; see
     * {@link ResourceName#ofBytesAsText}.
     */
    @Nullable
    ResourceName of(String bytes) {
        int hash = bytes.hashCode();
        int slot = (hash ^ hash >>> 16) & SLOTS - 2;
        ResourceName last = known[slot];
        if (last != null && last.bytesAsText().equals(bytes)) {
            return last;
        }
        ResourceName before = known[slot + 1];
        if (before != null && before.bytesAsText().equals(bytes)) {
            return before;
        }
        ResourceName name = ResourceName.ofBytesAsText(bytes);
        if (name != null && bytes.length() <= MAX_BYTES) {
            known[slot + 1] = last;
            known[slot] = name;
        }
        return name;
    }
}
