package io.flomd.cluster;

import java.util.HexFormat;

/**
 * Member ids. An id identifies one data directory: the name of the node, {@code @}, and a random number, such as
 * {@code n3@5f0c6c527f0a4a52}. A node that gets an empty directory keeps its name, but is a new member.
 *
 * <p>A member that joined under release a51e15c or earlier has its bare name as its id, until it is replaced.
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

    /** Whether the id is a bare name, which several data directories may have had. */
    public static boolean isBareName(String id) {
        return id.indexOf(SEPARATOR) < 0;
    }
}
