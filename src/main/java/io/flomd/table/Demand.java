package io.flomd.table;

/**
 * Defines how a {@link WaitQueue} compares what a waiter needs (its demand) with what the resource can grant (the
 * offer).
 */
enum Demand {
    /** A demand is the bit of one lock mode. An offer is the bit set of the modes that can be granted. */
    MODES,
    /** Demands and offers are numbers of units, 0 or more. */
    UNITS;

    /** Returns the value that marks an empty slot in the queue's summary tree. */
    int none() {
        return this == MODES ? 0 : Integer.MAX_VALUE;
    }

    int combine(int left, int right) {
        return this == MODES ? left | right : Math.min(left, right);
    }

    /** Whether a subtree with this summary contains a waiter that matches the search key {@code wanted}. */
    boolean matches(int summary, int wanted) {
        return this == MODES ? (summary & wanted) != 0 : summary <= wanted;
    }

    /**
     * Converts a demand to the value that the queue's tree stores for it, or converts an offer to the key that finds
     * the demands it satisfies. A number of units is shifted down, so that even the largest demand is less than
     * {@link #none}.
     */
    int summaryOf(int demandOrOffer) {
        return this == MODES ? demandOrOffer : demandOrOffer + Integer.MIN_VALUE;
    }

    /**
     * Returns the key that finds the demands that the offer does not satisfy. For units, the key must be used with
     * {@code WaitQueue.largest}, which stores complemented values and is therefore in reverse order.
     */
    int beyond(int offer) {
        return this == MODES ? ~offer : ~summaryOf(offer) - 1;
    }
}
