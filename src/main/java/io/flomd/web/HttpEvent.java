package io.flomd.web;

/** An event of the HTTP interfaces that a meter counts. Listeners must not block. */
public enum HttpEvent {
    CHANGED_LOCK,
    CHANGED_SESSION,
    CHANGED_SERVER,
    CHANGED_CLUSTER,
    CHANGED_JOB,

    UNKNOWN_HOST,
    CROSS_SITE,
    WRONG_TOKEN,
    FORBIDDEN,

    TOO_MANY_WRONG_TOKENS,
    TOO_MANY_POLLS,
    /** An event stream of a lease was refused or ended at the limit. */
    TOO_MANY_LEASE_STREAMS,
    TOO_MANY_STREAMS,
    TOO_MANY_JOBS,

    /** The preview of a revocation was omitted because too many locks and requests are involved. */
    PREVIEW_TOO_LARGE,
    STREAM_OPENED,
    STREAM_CLOSED,
    /** An event stream was closed because its client reads too slowly. */
    SLOW_READER
}
