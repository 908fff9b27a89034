package io.flomd.cluster;

import java.util.HexFormat;

/**
 * Creates and parses member ids. An id identifies one data directory. It consists of the node's name, {@code @} and a
 * random number, as in {@code n3@5f0c6c527f0a4a52}. A node whose directory is emptied keeps its name but becomes a new
 * member.
 *
 * <p>If a member joined under release 0.4 or earlier, its id is just the node's name. It keeps that id until it is
 * replaced.
 */
public final class MemberIds {

    private static final char SEPARATOR = '@';

    private MemberIds() {}

    public static String of(String name, long random) {
        return name + SEPARATOR + HexFormat.of().toHexDigits(random);
    }

    /** Returns the name by which operators know the member. */
    public static String nameOf(String id) {
        int end = id.indexOf(SEPARATOR);
        return end < 0 ? id : id.substring(0, end);
    }

    /** Whether the id is just a node name, without the random part. Such an id is not unique to one data directory. */
    public static boolean isBareName(String id) {
        return id.indexOf(SEPARATOR) < 0;
    }
}
