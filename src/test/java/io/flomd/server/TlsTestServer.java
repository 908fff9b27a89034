package io.flomd.server;

import io.flomd.engine.EngineClock;
import io.flomd.tls.TlsFileException;
import io.flomd.tls.TlsFiles;
import io.flomd.tls.TlsIdentity;
import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/** Creates test servers that use TLS. Their machine id is {@link TestServer#PEER_ID}. */
public final class TlsTestServer {
    private TlsTestServer() {}

    /** Starts a server that uses the given TLS files and requires client certificates. */
    public static TestServer start(TlsFiles files, boolean checkPeerId) {
        return start(new AtomicReference<>(context(files)), checkPeerId);
    }

    /** Starts a server whose certificates may be replaced. */
    public static TestServer start(AtomicReference<SslContext> context, boolean checkPeerId) {
        return start(context, checkPeerId, Duration.ofSeconds(10));
    }

    /** Starts a server with the given timeout for the TLS handshake and the first message. */
    public static TestServer start(
            AtomicReference<SslContext> context, boolean checkPeerId, Duration firstMessageTimeout) {
        ServerSettings settings = TestServer.settings(
                "127.0.0.1", "", new ServerSettings.Keepalive(60, 10, 6), 1000, firstMessageTimeout);
        ServerSettings.Tls tls = new ServerSettings.Tls(context::get, checkPeerId, false);
        return new TestServer(TestServer.withTls(settings, tls), EngineClock.WALL);
    }

    /** Returns a server-side TLS context that uses the given files. */
    public static SslContext context(TlsFiles files) {
        try {
            TlsIdentity identity = TlsIdentity.load(files);
            return ServerSettings.Tls.of(identity.keyManagers(), identity.trustManagers(), true);
        } catch (TlsFileException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
