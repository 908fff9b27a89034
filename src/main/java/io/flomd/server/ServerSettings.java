package io.flomd.server;

import io.flomd.access.AccessSubject;
import io.flomd.engine.LeaseBounds;
import io.flomd.tls.TlsIdentity;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Settings of the lock listener. Components that are not described here correspond to the configuration properties of
 * the same name.
 *
 * @param socketPath path of an additional Unix domain socket; empty for none
 * @param peerId machine id that the server sends in its answers
 * @param firstMessageTimeout how long a new client may take to send its first complete message. A refused client has
 *     the same time to close its connection
 * @param tls null if TLS is disabled
 * @param perSource limits for clients of one address
 */
public record ServerSettings(
        String address,
        int port,
        String socketPath,
        String socketPermissions,
        String peerId,
        int maxMessageBytes,
        int maxConnections,
        Duration firstMessageTimeout,
        int maxPendingAnswerBytes,
        int maxUnansweredRequests,
        long maxPendingAnswerBytesTotal,
        Keepalive keepalive,
        @Nullable Tls tls,
        PerSource perSource,
        int eventLoops,
        SocketTransport transport,
        LeaseBounds leases) {
    /**
     * Limits for one IPv4 address or one IPv6 /64 network; 0 means unlimited. Requests above the rate limit are
     * delayed, not refused.
     */
    public record PerSource(int maxConnections, int maxHandshakes, int maxRequestsPerSecond) {
        public static final PerSource UNBOUNDED = new PerSource(0, 0, 0);
    }

    /**
     * TLS settings for TCP connections.
     *
     * @param context returns the context for a new connection
     * @param checkPeerId whether a client's machine id must be the common name of its certificate
     * @param givesCommonName whether the machine id in answers is the common name of the server's certificate, if it
     *     has one
     * @param tokens null if all clients have certificates
     * @param allowsPlaintext whether clients without TLS are served too
     * @param onAnonymous receives the address and the program of a client that has neither a certificate nor a token,
     *     and returns what to run when its connection has closed
     */
    public record Tls(
            Supplier<SslContext> context,
            boolean checkPeerId,
            boolean givesCommonName,
            @Nullable Tokens tokens,
            boolean allowsPlaintext,
            BiFunction<InetAddress, @Nullable String, Runnable> onAnonymous) {
        /**
         * How long a TLS session can be resumed, in seconds. Resuming skips the certificate check, so a short time
         * keeps clients from reconnecting with a certificate that has expired or is no longer trusted.
         */
        private static final int SESSION_SECONDS = 1;

        public Tls(Supplier<SslContext> context, boolean checkPeerId, boolean givesCommonName) {
            this(context, checkPeerId, givesCommonName, null, false, (address, program) -> () -> {});
        }

        /**
         * Creates a server-side TLS context. If {@code clientAuth} is true, clients must present a trusted certificate.
         */
        public static SslContext of(KeyManagerFactory keys, TrustManagerFactory trust, boolean clientAuth) {
            return of(keys, trust, clientAuth ? ClientAuth.REQUIRE : ClientAuth.NONE, TlsIdentity.PROTOCOLS, null);
        }

        /** Creates a context with these protocols and cipher suites. Null selects the default suites. */
        public static SslContext of(
                KeyManagerFactory keys,
                TrustManagerFactory trust,
                ClientAuth clientAuth,
                List<String> protocols,
                @Nullable List<String> ciphers) {
            try {
                return SslContextBuilder.forServer(keys)
                        .trustManager(trust)
                        .clientAuth(clientAuth)
                        .ciphers(ciphers)
                        .sslProvider(SslProvider.JDK)
                        .protocols(protocols)
                        .sessionTimeout(SESSION_SECONDS)
                        .build();
            } catch (SSLException e) {
                throw new IllegalStateException("TLS cannot be set up: " + e.getMessage(), e);
            }
        }
    }

    /**
     * TCP keepalive settings for client connections. After {@code probes} unanswered keepalive probes, the peer is
     * considered gone.
     */
    public record Keepalive(int timeSeconds, int intervalSeconds, int probes) {
        /** Longest time until a vanished peer is detected. */
        public Duration detectionTime() {
            return Duration.ofSeconds(timeSeconds + (long) intervalSeconds * probes);
        }
    }

    /**
     * How TLS clients without a certificate are identified.
     *
     * @param verifier returns the verified token, or fails with a message for the client
     */
    public record Tokens(
            BiFunction<String, InetAddress, CompletableFuture<AccessSubject.Token>> verifier, boolean areRequired) {}
}
