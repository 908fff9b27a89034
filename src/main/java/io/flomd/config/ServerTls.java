package io.flomd.config;

import io.flomd.config.settings.StartException;
import io.flomd.config.settings.TlsProperties;
import io.flomd.server.ServerSettings;
import io.flomd.tls.TlsIdentity;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServerSslBundle;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;

/** Applies {@code flom.tls} to the lock port and, if clients use tokens, to HTTP as well. */
final class ServerTls implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    /** The bundle through which the HTTP server gets the lock port's certificate, and each renewal of it. */
    private static final String BUNDLE = "flom-tls";

    /** Makes HTTP use that bundle, unless it has a certificate of its own. */
    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        if ("token".equals(environment.getProperty("flom.tls.client-auth"))
                && Stream.of("bundle", "certificate", "key-store")
                        .noneMatch(key -> environment.containsProperty("server.ssl." + key))) {
            environment
                    .getPropertySources()
                    .addLast(new MapPropertySource("flom.tls", Map.of("server.ssl.bundle", BUNDLE)));
        }
    }

    static void shareWithHttp(TlsProperties tls, ReloadingTls.Identity identity, SslBundles bundles) {
        if (tls.needsToken() && bundles instanceof SslBundleRegistry registry) {
            SslBundle bundle = SslBundle.of(
                    null, null, identity.options(), null, SslManagerBundle.of(identity.keys(), identity.trust()));
            if (bundles.getBundleNames().contains(BUNDLE)) {
                registry.updateBundle(BUNDLE, bundle);
            } else {
                registry.registerBundle(BUNDLE, bundle);
            }
        }
    }

    /** Refuses HTTP settings that would accept client certificates from all public authorities. */
    static void checkHttp(Environment environment, SslBundles bundles) {
        for (String prefix : List.of("server.ssl", "management.server.ssl")) {
            Ssl ssl = Binder.get(environment).bindOrCreate(prefix, Ssl.class);
            if (ssl.isEnabled()
                    && ssl.getClientAuth() == Ssl.ClientAuth.NEED
                    && WebServerSslBundle.get(ssl, bundles).getStores().getTrustStore() == null) {
                throw new StartException(
                        prefix + ".client-auth = need would accept certificates of all public authorities; give "
                                + prefix + " a bundle with a truststore");
            }
        }
    }

    /** Refuses HTTP settings that cannot work beside plain text, or that plain text would bypass. */
    static void checkPlaintextHttp(TlsProperties tls, Environment environment) {
        if (!tls.allowPlaintext().contains(TlsProperties.HTTP)) {
            return;
        }
        Binder settings = Binder.get(environment);
        if (settings.bind("server.http2.enabled", Boolean.class).orElse(false)) {
            throw new StartException(
                    "flom.tls.allow-plaintext = http does not work with HTTP/2; set server.http2.enabled to false while clients change to TLS");
        }
        for (String prefix : List.of("server.ssl", "management.server.ssl")) {
            if (settings.bindOrCreate(prefix, Ssl.class).getClientAuth() == Ssl.ClientAuth.NEED) {
                throw new StartException("flom.tls.allow-plaintext = http would admit clients that " + prefix
                        + ".client-auth = need refuses; remove one of them");
            }
        }
    }

    static SslContext contextOf(TlsProperties tls, ReloadingTls.Identity identity) {
        if (tls.needsClientCertificate()) {
            identity.requireAuthorities();
        }
        ClientAuth optional = tls.needsToken() && identity.hasAuthorities() ? ClientAuth.OPTIONAL : ClientAuth.NONE;
        String[] wanted = identity.options().getEnabledProtocols();
        List<String> protocols = TlsIdentity.PROTOCOLS.stream()
                .filter(known -> wanted == null || List.of(wanted).contains(known))
                .toList();
        if (protocols.isEmpty()) {
            throw new IllegalArgumentException(
                    "options.enabled-protocols must include one of " + TlsIdentity.PROTOCOLS);
        }
        String[] ciphers = identity.options().getCiphers();
        SslContext context = ServerSettings.Tls.of(
                identity.keys(),
                identity.trust(),
                tls.needsClientCertificate() ? ClientAuth.REQUIRE : optional,
                protocols,
                ciphers == null ? null : List.of(ciphers));
        // An unknown cipher suite would otherwise fail only at the first connection.
        context.newEngine(ByteBufAllocator.DEFAULT);
        return context;
    }
}
