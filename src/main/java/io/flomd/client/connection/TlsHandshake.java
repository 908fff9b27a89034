package io.flomd.client.connection;

import io.flomd.client.ClientObserver;
import io.flomd.client.ClientSettings;
import io.flomd.client.FailureKind;
import io.flomd.client.FlomException;
import io.flomd.client.ServerAddress;
import io.flomd.client.failover.Refusals;
import io.flomd.client.transport.ServerTrust;
import io.flomd.client.transport.TcpTransport;
import io.flomd.client.transport.Times;
import io.flomd.client.transport.Watchdog;
import io.flomd.tls.PeerNames;
import io.flomd.tls.TlsFileException;
import io.flomd.tls.TlsIdentity;
import io.flomd.wire.ReturnCode;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Performs the client's TLS handshake on TCP connections. Thread-safe. */
final class TlsHandshake {
    private final ClientSettings settings;
    private final boolean checksHostName;
    private final ClientObserver observer;
    /** The certificates and key that were last loaded successfully. */
    private volatile @Nullable Material lastGood;

    private record Material(@Nullable KeyManagerFactory keys, TrustManagerFactory trust) {}

    TlsHandshake(ClientSettings settings, ClientObserver observer) {
        this.checksHostName = settings.tls() == null || settings.tls().checkHostName();
        this.settings = settings;
        this.observer = observer;
    }

    /**
     * Performs the handshake and returns the encrypted transport.
     *
     * @param host the host to which the client has connected
     * @throws FlomException with the same return code as the original FLoM client; the connection is then closed
     */
    TcpTransport over(TcpTransport tcp, String host, Duration limit) {
        try (Watchdog watchdog = new Watchdog(limit, tcp::close)) {
            Material identity = identity();
            ServerTrust trust = new ServerTrust(identity.trust);
            try {
                SSLSocket socket = socket(tcp, expectedName(host), identity, trust);
                socket.startHandshake();
                PeerNames names = peer(tcp.server(), socket);
                TcpTransport secured = tcp.with(socket, names);
                checkOtherHosts(names, host, socket.getInetAddress());
                if (settings.clientToken() != null) {
                    new TokenExchange(settings.clientToken().token()).presentTo(secured);
                }
                return secured;
            } catch (IOException e) {
                if (watchdog.hasExpired()) {
                    throw FailureKind.SILENT.mark(late(tcp.server(), e, limit));
                }
                FlomException why = failure(tcp.server(), e, trust);
                throw isDisconnect(e) ? FailureKind.TURNED_AWAY.mark(why) : why;
            }
        } catch (RuntimeException | Error e) {
            tcp.close();
            observer.onHandshakeFailed(tcp.server());
            throw e;
        }
    }

    /** Returns the name that the certificate must match. Anyone can put a host name into a discovery answer. */
    private String expectedName(String host) {
        return Objects.requireNonNullElse(settings.serviceName(), host);
    }

    private SSLSocket socket(TcpTransport tcp, String host, Material identity, ServerTrust trust) throws IOException {
        try {
            // A new context for each connection prevents session resumption, which would hide an expired certificate.
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    identity.keys == null ? new KeyManager[0] : identity.keys.getKeyManagers(),
                    new TrustManager[] {trust},
                    null);
            SSLSocket socket = (SSLSocket) context.getSocketFactory()

                    // A TLS error must not close the socket, because an orderly close would look like a crash.
                    .createSocket(tcp.socket(), host, tcp.socket().getPort(), false);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setProtocols(TlsIdentity.PROTOCOLS.toArray(new String[0]));
            if (checksHostName) {
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
            } else {
                // Send no server name (SNI), like the original FLoM client.
                parameters.setServerNames(List.of());
            }
            socket.setSSLParameters(parameters);
            return socket;
        } catch (GeneralSecurityException e) {
            throw new FlomException(ReturnCode.SSL_CONNECT_ERROR, "TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    /**
     * Loads the files. If they cannot be used, for example while they are being replaced, returns the certificates and
     * key that were last loaded successfully.
     */
    private Material identity() {
        try {
            Material identity = load();
            lastGood = identity;
            return identity;
        } catch (TlsFileException e) {
            Material known = lastGood;
            if (known == null) {
                throw new FlomException(codeOf(e.role()), String.valueOf(e.getMessage()), e);
            }
            observer.onTlsFilesUnusable(String.valueOf(e.getMessage()));
            return known;
        }
    }

    private Material load() throws TlsFileException {
        if (settings.tls() != null) {
            TlsIdentity identity = TlsIdentity.load(settings.tls().files());
            return new Material(identity.keyManagers(), identity.trustManagers());
        }
        Path file = Objects.requireNonNull(settings.clientToken()).caCertificate();
        return new Material(
                null,
                TlsIdentity.trusting(
                        file == null ? TlsIdentity.defaultAuthorities() : TlsIdentity.authoritiesIn(file)));
    }

    private void checkOtherHosts(PeerNames names, String host, InetAddress address) {
        boolean isNamed = !address.isLoopbackAddress() && !(settings.server() instanceof ServerAddress.Multicast);
        if (!checksHostName && isNamed && names.isForOtherHosts(host, address.getHostAddress())) {
            if (!Objects.requireNonNull(settings.tls()).acceptsOtherHosts()) {
                throw new FlomException(
                        ReturnCode.SSL_GET_VERIFY_RESULT_ERROR,
                        "the certificate of server " + host + " is for " + String.join(", ", names.alternativeNames())
                                + "; connect to one of these names, or add this one to the certificate. To accept it"
                                + " anyway, use --tls-check-host-name=no or ClientTls.acceptingOtherHosts()");
            }
            observer.onCertificateOfOtherHost(host, names.alternativeNames());
        }
    }

    private static PeerNames peer(String server, SSLSocket socket) {
        try {
            return PeerNames.of(socket.getSession().getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            throw new FlomException(ReturnCode.NO_CERTIFICATE, "server " + server + " presented no certificate", e);
        }
    }

    private static ReturnCode codeOf(TlsFileException.Role role) {
        return switch (role) {
            case CERTIFICATE -> ReturnCode.SSL_CTX_USE_CERTIFICATE_FILE_ERROR;
            case PRIVATE_KEY -> ReturnCode.SSL_CTX_USE_PRIVATEKEY_FILE_ERROR;
            case CA_CERTIFICATE -> ReturnCode.SSL_CTX_LOAD_VERIFY_LOCATIONS_ERROR;
        };
    }

    /** Whether the peer has closed the connection without an alert, as a proxy without a server does. */
    static boolean isDisconnect(IOException e) {
        return !(e instanceof SSLException)
                || e.getCause() instanceof EOFException
                || e.getCause() instanceof SocketException;
    }

    private static FlomException late(String server, IOException e, Duration limit) {
        return new FlomException(
                ReturnCode.SSL_CONNECT_ERROR,
                "TLS handshake with server " + server + " did not complete within " + Times.millis(limit) + " ms",
                e);
    }

    private FlomException failure(String server, IOException e, ServerTrust trust) {
        String why = Objects.requireNonNullElse(e.getMessage(), e.toString());
        if (trust.hasAccepted()) {
            // The client accepted the server's certificate, so it was the server that aborted the handshake. With TLS
            // 1.3, the client may notice such a rejection only at its first read, so use the return code of a failed
            // read here too.
            String remedy = settings.clientToken() == null ? "" : "; if it is too old for tokens, " + Refusals.UPGRADE;
            return new FlomException(
                    ReturnCode.SSL_READ_ERROR, "server " + server + " does not accept this client: " + why + remedy, e);
        }
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return new FlomException(
                        ReturnCode.SSL_GET_VERIFY_RESULT_ERROR,
                        "the certificate of server " + server + " is not accepted: " + cause.getMessage(),
                        e);
            }
        }
        return new FlomException(
                ReturnCode.SSL_CONNECT_ERROR, "TLS handshake with server " + server + " failed: " + why, e);
    }
}
