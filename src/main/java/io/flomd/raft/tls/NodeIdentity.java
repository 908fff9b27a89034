package io.flomd.raft.tls;

import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/** The TLS credentials for connections between nodes: this node's key, and the trust manager that checks its peers. */
public record NodeIdentity(X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {
    private static final String PROTOCOL = "TLSv1.3";
    /**
     * The lifetime of cached TLS sessions. It is short so that a peer cannot keep resuming a session after its
     * certificate has expired or been replaced.
     */
    private static final int SESSION_SECONDS = 1;

    public GrpcTlsConfig forRatis() {
        return GrpcTlsConfig.newBuilder()
                .setKeyManager(keys)
                .setTrustManager(trust)
                .setMutualTls(true)
                .setSslProvider(SslProvider.JDK)
                .setProtocols(PROTOCOL)
                .build();
    }

    public SslContext forServer() {
        return build(SslContextBuilder.forServer(keys).clientAuth(ClientAuth.REQUIRE));
    }

    public SslContext forLinks() {
        return build(SslContextBuilder.forClient().keyManager(keys));
    }

    private SslContext build(SslContextBuilder context) {
        try {
            return GrpcSslContexts.configure(context, SslProvider.JDK)
                    .trustManager(trust)
                    .protocols(PROTOCOL)
                    .sessionTimeout(SESSION_SECONDS)
                    .build();
        } catch (javax.net.ssl.SSLException e) {
            throw new IllegalStateException("this Java runtime does not support TLS 1.3", e);
        }
    }
}
