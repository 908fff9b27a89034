package io.flomd.journal;

/** A limit that makes the journal discard data that the console's timeline would show. */
public enum TimelineLimit {
    /** One name had too many spans, so its oldest span was dropped. */
    SPANS_PER_NAME,
    /** All names together had too many spans, so the least recently used name was evicted. */
    SPANS,
    /** Too many requests were held or waiting, so the journal forgot the details of one session's requests. */
    OPEN_REQUESTS
}
