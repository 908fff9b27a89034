package io.flomd.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** A raw TLS client for tests, which uses only the JDK and can send any text. */
public final class TlsClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;

    public final Socket plain;
    public final SSLSocket socket;

    /**
     * Connects to the server. The handshake is performed when data is first sent or received, or when
     * {@link #shakeHands} is called.
     *
     * @param files the client's identity and the authority that it trusts
     * @param withCertificate whether the client presents its certificate
     */
    public TlsClient(InetSocketAddress server, TlsFiles files, boolean withCertificate, String... protocols) {
        try {
            SSLContext context = context(files, withCertificate);
            plain = new Socket();
            plain.setSoTimeout(TIMEOUT_MILLIS);
            plain.connect(server, TIMEOUT_MILLIS);
            socket = (SSLSocket) context.getSocketFactory()
                    .createSocket(plain, server.getAddress().getHostAddress(), server.getPort(), true);
            if (protocols.length > 0) {
                socket.setEnabledProtocols(protocols);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException | TlsFileException e) {
            throw new IllegalStateException(e);
        }
    }

    private static SSLContext context(TlsFiles files, boolean withCertificate)
            throws GeneralSecurityException, TlsFileException {
        TlsIdentity identity = TlsIdentity.load(files);
        KeyManager @Nullable [] keys = withCertificate ? identity.keyManagers().getKeyManagers() : null;
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, identity.trustManagers().getTrustManagers(), null);
        return context;
    }

    public TlsClient shakeHands() throws IOException {
        socket.startHandshake();
        return this;
    }

    public TlsClient send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    /** Reads up to the end of a message. The end of the stream is returned as {@code <EOF>}. */
    public String receive() throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf("</msg>") < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                return text + "<EOF>";
            }
            text.append((char) next);
        }
        return text.toString();
    }

    @Override
    public void close() {
        try {
            plain.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
