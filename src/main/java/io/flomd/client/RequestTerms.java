package io.flomd.client;

/**
 * The timeout, hold times and ownership that apply to all locks of a request.
 *
 * @param isHoldExact whether the server frees the lock at the end of the hold time, without a margin
 */
record RequestTerms(
        long waitLimitMillis, long holdMillis, long keepMillis, boolean isOwnedByThread, boolean isHoldExact) {
    static final long FOREVER = -1;
    static final RequestTerms DEFAULT = new RequestTerms(FOREVER, 0, 0, false, false);

    RequestTerms {
        if (holdMillis > 0 && keepMillis > holdMillis) {
            throw new IllegalArgumentException(
                    "hold time " + holdMillis + " ms must not be shorter than keep time " + keepMillis + " ms");
        }
    }
}
