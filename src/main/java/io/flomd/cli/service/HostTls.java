package io.flomd.cli.service;

import io.flomd.cli.terminal.CommandFailure;
import io.flomd.text.EscapedText;
import io.flomd.tls.TlsFileException;
import io.flomd.tls.TlsIdentity;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** TLS settings for HTTPS requests to the service. */
public final class HostTls {
    private HostTls() {}

    /** Returns an SSL context that trusts the authorities in these files. */
    static SSLContext trusting(List<String> files, boolean withDefaults) throws CommandFailure {
        List<X509Certificate> authorities =
                new ArrayList<>(withDefaults ? TlsIdentity.defaultAuthorities() : List.of());
        try {
            for (String file : files) {
                authorities.addAll(TlsIdentity.authoritiesIn(Path.of(file)));
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, TlsIdentity.trusting(authorities).getTrustManagers(), null);
            return context;
        } catch (TlsFileException | GeneralSecurityException e) {
            throw CommandFailure.error("flom: " + EscapedText.of(String.valueOf(e.getMessage())));
        }
    }

    /**
     * Returns an SSL context that verifies nothing, for a service on this host, whose certificate usually names its
     * public host. The traffic never leaves this host, so this is no less safe than plain HTTP.
     */
    public static SSLContext anyCertificate() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            // Java delegates host name verification to an X509ExtendedTrustManager, so this trust manager also disables
            // that check.
            context.init(null, new TrustManager[] {new AnyCertificate()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static final class AnyCertificate extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
