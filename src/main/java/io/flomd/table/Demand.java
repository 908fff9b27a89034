package io.flomd.table;

/** Compares demands of waiters in a {@link WaitQueue} with an offer. */
enum Demand {
    /** A demand is the bit of a mode, an offer the set of modes that can be granted. */
    MODES,
    /** Demands and offers are numbers of units, 0 or more. */
    UNITS;

    /** Returns the summary of an empty slot. */
    int none() {
        return this == MODES ? 0 : Integer.MAX_VALUE;
    }

    int combine(int left, int right) {
        return this == MODES ? left | right : Math.min(left, right);
    }

    /** Whether the subtree with this summary has a wanted waiter. */
    boolean matches(int summary, int wanted) {
        return this == MODES ? (summary & wanted) != 0 : summary <= wanted;
    }

    /**
     * Returns the summary of a demand, or what {@link #matches} needs to find demands that an offer meets. Units are
     * shifted down, so that the largest demand stays below the summary of an empty slot.
     */
    int summaryOf(int demandOrOffer) {
        return this == MODES ? demandOrOffer : demandOrOffer + Integer.MIN_VALUE;
    }

    /**
     * Returns what {@link #matches} needs to find demands that the offer does not meet; for units, in the tree
     * {@code WaitQueue.largest}, whose complements have the opposite order.
     */
    int beyond(int offer) {
        return this == MODES ? ~offer : ~summaryOf(offer) - 1;
    }
}
