package io.flomd.lock;

import org.jspecify.annotations.Nullable;

/**
 * Resource name for programs that use release 0.1 of the client library.
 *
 * @deprecated use {@link io.flomd.resource.ResourceName}, which the library returns
 */
@Deprecated
public final class ResourceName implements Comparable<ResourceName> {
    private final io.flomd.resource.ResourceName present;

    private ResourceName(io.flomd.resource.ResourceName present) {
        this.present = present;
    }

    public static @Nullable ResourceName ofBytes(byte[] name) {
        io.flomd.resource.ResourceName present = io.flomd.resource.ResourceName.ofBytes(name);
        return present == null ? null : new ResourceName(present);
    }

    /**
     * Parses a name.
     *
     * @throws IllegalArgumentException if the text matches none of the six patterns
     */
    public static ResourceName of(String text) {
        return new ResourceName(io.flomd.resource.ResourceName.of(text));
    }

    /** Converts this name to the type that replaces this deprecated one. */
    public io.flomd.resource.ResourceName present() {
        return present;
    }

    public ResourceType type() {
        return ResourceType.valueOf(present.type().name());
    }

    public byte[] toBytes() {
        return present.toBytes();
    }

    public String text() {
        return present.text();
    }

    public int capacity() {
        return present.capacity();
    }

    public boolean isTransactional() {
        return present.isTransactional();
    }

    @Override
    public int compareTo(ResourceName other) {
        return present.compareTo(other.present);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ResourceName name && present.equals(name.present);
    }

    @Override
    public int hashCode() {
        return present.hashCode();
    }

    @Override
    public String toString() {
        return present.toString();
    }
}
