package io.flomd.lock;

/**
 * Resource types for programs that use release 0.1 of the client library.
 *
 * @deprecated use {@link io.flomd.resource.ResourceType}
 */
@Deprecated
public enum ResourceType {
    SIMPLE,
    NUMERIC,
    SET,
    HIERARCHICAL,
    SEQUENCE,
    TIMESTAMP;

    public String word() {
        return io.flomd.resource.ResourceType.valueOf(name()).word();
    }
}
