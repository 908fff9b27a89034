package io.flomd.engine;

/** How the renewals of a lease reach the server, which decides whether they still arrive during a drain (ADR-28). */
public enum RenewalRoute {
    /** They may pass a proxy, which sends nothing to a draining server and may close the open connections. */
    UNKNOWN,

    /**
     * The handle's connection comes directly from the client, but the renewals use other connections. A Kubernetes
     * Service keeps the open connection, and may still pass no new one.
     */
    BESIDE_DIRECT_CONNECTION,

    /** They use the handle's connection, which comes directly from the client. */
    ON_DIRECT_CONNECTION
}
