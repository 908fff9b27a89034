package io.flomd.resource;

/**
 * The rules for the names of one request, which clients and the server share.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class RequestNames {
    /** Maximum number of locks that the server grants as one request. */
    public static final int MAX_LOCKS = 16;

    private RequestNames() {}

    /**
     * Checks that two names can be part of the same request.
     *
     * @throws IllegalArgumentException if one of them includes the other
     */
    public static void requireSeparate(ResourceName one, ResourceName other) {
        if (one.equals(other)) {
            throw new IllegalArgumentException("resource '" + one + "' is named twice: name it once"
                    + (one.type() == ResourceType.NUMERIC || one.type() == ResourceType.SET
                            ? ", with the total quantity"
                            : ""));
        }
        boolean isFirstAbove = other.isSameOrBelow(one);
        ResourceName above = isFirstAbove ? one : other;
        ResourceName below = isFirstAbove ? other : one;
        if (below.isSameOrBelow(above)) {
            throw new IllegalArgumentException(
                    "the lock on resource '" + above + "' includes '" + below + "': name only '" + above + "'");
        }
    }
}
