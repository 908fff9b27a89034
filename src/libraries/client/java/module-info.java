/** The Java client of flomd and of other lock servers that speak the FLoM protocol. */
module io.flomd.client {
    // Reads the names in certificates.
    requires java.naming;
    requires jdk.net;

    exports io.flomd.client;
    // The client API uses error codes, resource names, lock modes and TLS files from these packages. Their other types
    // are internal.
    exports io.flomd.resource;
    exports io.flomd.tls;
    exports io.flomd.wire;
    // Internal, but the lock service in the jar for tests needs it.
    exports io.flomd.text;
}
