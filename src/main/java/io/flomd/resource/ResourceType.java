package io.flomd.resource;

import java.util.Locale;

/** Type of a resource, which follows from its name. */
public enum ResourceType {
    /** A single lock with modes: {@code name}. */
    SIMPLE,
    /** A pool of units: {@code name[total]}. */
    NUMERIC,
    /** A set of elements; a lock takes any free one: {@code a.b.c}. */
    SET,
    /** A path in a tree; its locks conflict with those of ancestors and descendants: {@code /a/b}. */
    HIERARCHICAL,
    /** A generator of unique numbers: {@code _s_name[n]}, transactional {@code _S_name[n]}. */
    SEQUENCE,
    /** A generator of unique times: {@code _t_format[n]}. */
    TIMESTAMP;

    /**
     * Whether locks of this type use the mode that the client requests. Locks of the other types are always exclusive.
     */
    public boolean hasModes() {
        return this == SIMPLE || this == HIERARCHICAL;
    }

    /** Whether locks take a number of units. */
    public boolean hasQuantity() {
        return this == NUMERIC;
    }

    /** This type in lower case, for logs, meters and answers. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
