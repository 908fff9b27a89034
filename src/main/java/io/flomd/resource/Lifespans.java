package io.flomd.resource;

/**
 * Says how long an unused resource is kept if a client of flomd states no time.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class Lifespans {
    /** The longest lifespan in the protocol. From table level 8 on, a sequence with it is never discarded. */
    public static final int FOREVER = Integer.MAX_VALUE;

    private Lifespans() {}

    /** A sequence is kept, because it would otherwise repeat its numbers. */
    public static int defaultMillis(ResourceName name) {
        return name.type() == ResourceType.SEQUENCE ? FOREVER : 0;
    }
}
