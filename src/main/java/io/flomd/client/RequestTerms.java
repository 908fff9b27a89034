package io.flomd.client;

/** The timeout, hold times and ownership that apply to all locks of a request. */
record RequestTerms(long waitLimitMillis, long holdMillis, long keepMillis, boolean isOwnedByThread) {
    static final long FOREVER = -1;
    static final RequestTerms DEFAULT = new RequestTerms(FOREVER, 0, 0, false);

    RequestTerms {
        if (holdMillis > 0 && keepMillis > holdMillis) {
            throw new IllegalArgumentException(
                    "hold time " + holdMillis + " ms must not be shorter than keep time " + keepMillis + " ms");
        }
    }
}
