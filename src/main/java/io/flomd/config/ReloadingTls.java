package io.flomd.config;

import io.flomd.config.settings.StartException;
import io.flomd.observability.LockMeters;
import io.flomd.observability.Meters;
import io.flomd.observability.SafeCounter;
import io.flomd.observability.ServiceStatus;
import io.flomd.text.EscapedText;
import io.flomd.tls.PeerNames;
import io.flomd.tls.TlsFileException;
import io.flomd.tls.TlsFiles;
import io.flomd.tls.TlsIdentity;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;

/**
 * Holds a TLS context, and rebuilds it when the certificate's files or SSL bundle change. Existing connections keep
 * their old context. If the new certificate is unusable, the old one stays in use. This class is thread-safe.
 *
 * @param <T> the type of the TLS context that new connections use
 */
final class ReloadingTls<T> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadingTls.class);
    /** The server logs a daily warning once the certificate expires within this time. */
    private static final Duration EXPIRES_SOON = Duration.ofDays(14);

    private static final Duration REMINDER = Duration.ofDays(1);
    /** The maximum number of bytes read from a file to detect changes. Any valid PEM file is smaller. */
    private static final int MAX_BYTES = 2_000_000;

    private final Use use;
    private final @Nullable TlsFiles files;
    private final String bundle;
    private final SslBundles bundles;
    private final BiFunction<@Nullable T, Identity, T> contextFactory;
    private final Clock clock;
    private final SafeCounter replaced;
    private final SafeCounter failed;
    private final ScheduledExecutorService watch;
    /**
     * A fingerprint of the certificate files or SSL bundle at the last check. It is updated even if the certificate was
     * unusable.
     */
    private Object lastContent;

    private volatile Identity identity;
    private volatile T context;
    private Instant lastExpiryWarning = Instant.EPOCH;

    enum Use {
        CLIENTS("the TLS certificate", "flom.tls", LockMeters.TLS_EXPIRY, LockMeters.TLS_RELOADS),
        NODES("the cluster certificate", "flom.cluster", LockMeters.CLUSTER_TLS_EXPIRY, LockMeters.CLUSTER_TLS_RELOADS);

        private final String what;
        private final String section;
        private final LockMeters expiry;
        private final LockMeters reloads;

        Use(String what, String section, LockMeters expiry, LockMeters reloads) {
            this.what = what;
            this.section = section;
            this.expiry = expiry;
            this.reloads = reloads;
        }
    }

    /**
     * A certificate with its private key, and the trusted certificate authorities.
     *
     * @param hasAuthorities false if the operator has named none, in which case no peer may be trusted
     */
    record Identity(
            KeyManagerFactory keys,
            TrustManagerFactory trust,
            PeerNames names,
            Instant expiry,
            boolean hasAuthorities,
            SslOptions options) {
        void requireAuthorities() {
            if (!hasAuthorities) {
                throw new IllegalArgumentException(
                        "the bundle has no truststore, so certificates of all public authorities would be accepted; add a truststore with your authority");
            }
        }

        void requireUsableBetweenNodes() {
            requireAuthorities();
            if (options().isSpecified()) {
                throw new IllegalArgumentException(
                        "its options would have no effect between nodes; use a bundle without options");
            }
        }

        private static Identity of(TlsIdentity files) {
            return new Identity(
                    files.keyManagers(),
                    files.trustManagers(),
                    files.names(),
                    files.expiry(),
                    !files.authorities().isEmpty(),
                    SslOptions.NONE);
        }

        private static Identity of(SslBundle bundle) throws KeyStoreException {
            KeyStore store = bundle.getStores().getKeyStore();
            if (store != null) {
                String chosen = bundle.getKey().getAlias();
                for (String alias : chosen == null ? Collections.list(store.aliases()) : List.of(chosen)) {
                    if (store.isKeyEntry(alias) && store.getCertificate(alias) instanceof X509Certificate certificate) {
                        return new Identity(
                                bundle.getManagers().getKeyManagerFactory(),
                                bundle.getManagers().getTrustManagerFactory(),
                                PeerNames.of(certificate),
                                certificate.getNotAfter().toInstant(),
                                bundle.getStores().getTrustStore() != null,
                                bundle.getOptions());
                    }
                }
            }
            throw new IllegalArgumentException(
                    "the bundle has no certificate with a private key; use a bundle with a keystore");
        }
    }

    /**
     * Loads the certificate and starts watching it for changes.
     *
     * @param files the PEM files, or null to use the bundle
     * @param interval the time between checks of the files and the expiry date
     * @param contextFactory builds a context from the previous context (initially null) and the new certificate
     * @throws StartException if the certificate is unusable
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the check reports its failures itself
    ReloadingTls(
            Use use,
            @Nullable TlsFiles files,
            String bundle,
            SslBundles bundles,
            Duration interval,
            Meters meters,
            Clock clock,
            BiFunction<@Nullable T, Identity, T> contextFactory) {
        this.use = use;
        this.files = files;
        this.bundle = bundle;
        this.bundles = bundles;
        this.contextFactory = contextFactory;
        this.clock = clock;
        String setting = requireSource(use, files, bundle, bundles);
        try {
            lastContent = content();
            identity = read(files, bundle, bundles);
            context = contextFactory.apply(null, identity);
        } catch (TlsFileException | KeyStoreException | RuntimeException e) {
            throw new StartException(EscapedText.of(setting + e.getMessage()), e);
        }
        replaced = meters.counter(use.reloads, "replaced");
        failed = meters.counter(use.reloads, "failed");
        meters.gauge(use.expiry, () -> identity.expiry().getEpochSecond());
        LOG.info("using {} of {}, valid until {}", use.what, status().owner(), identity.expiry());
        if (files == null) {
            bundles.addBundleUpdateHandler(bundle, updated -> check());
        }
        watch = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("flom-tls-watch", true));
        // Check immediately, because the bundle may have changed before its update handler was registered.
        watch.scheduleWithFixedDelay(this::check, 0, interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Loads the certificate as the constructor does, and passes it to a check.
     *
     * @throws StartException if the certificate is unusable
     */
    static void verify(Use use, @Nullable TlsFiles files, String bundle, SslBundles bundles, Consumer<Identity> check) {
        String setting = requireSource(use, files, bundle, bundles);
        try {
            check.accept(read(files, bundle, bundles));
        } catch (TlsFileException | KeyStoreException | RuntimeException e) {
            throw new StartException(EscapedText.of(setting + e.getMessage()), e);
        }
    }

    /** Refuses an unknown bundle. Returns the beginning of messages about the certificate, which names its setting. */
    private static String requireSource(Use use, @Nullable TlsFiles files, String bundle, SslBundles bundles) {
        String setting = use.section + (files == null ? ".bundle = " + bundle : "") + ": ";
        if (files == null && !bundles.getBundleNames().contains(bundle)) {
            throw new StartException(
                    EscapedText.of(setting + "no such bundle; available bundles: " + bundles.getBundleNames()));
        }
        return setting;
    }

    T context() {
        return context;
    }

    PeerNames names() {
        return identity.names();
    }

    ServiceStatus.Tls status() {
        Identity now = identity;
        return new ServiceStatus.Tls(now.names().principal(), now.expiry());
    }

    private static Identity read(@Nullable TlsFiles files, String bundle, SslBundles bundles)
            throws TlsFileException, KeyStoreException {
        return files == null
                ? Identity.of(bundles.getBundle(bundle))
                : Identity.of(TlsIdentity.load(
                        files, !files.caCertificate().toString().isEmpty()));
    }

    /** Returns a fingerprint, which stays equal for as long as the bundle or the files are unchanged. */
    private Object content() {
        return files == null
                ? bundles.getBundle(bundle)
                : Stream.of(files.certificate(), files.privateKey(), files.caCertificate())
                        .map(ReloadingTls::hash)
                        .toList();
    }

    private static int hash(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return Arrays.hashCode(in.readNBytes(MAX_BYTES));
        } catch (IOException e) {
            return 0;
        }
    }

    /**
     * Reloads the certificate if it has changed. This method must not throw, because an exception would cancel all
     * later checks.
     */
    private synchronized void check() {
        try {
            Object now = content();
            if (!now.equals(lastContent)) {
                lastContent = now;
                Identity next = read(files, bundle, bundles);
                context = contextFactory.apply(context, next);
                identity = next;
                lastExpiryWarning = Instant.EPOCH;
                replaced.increment();
                LOG.info(
                        "reloaded {}: new connections use the certificate of {}, valid until {}",
                        use.what,
                        status().owner(),
                        next.expiry());
            }
        } catch (TlsFileException | KeyStoreException | RuntimeException e) {
            failed.increment();
            LOG.warn("cannot reload {}, keeping the old one: {}", use.what, e.getMessage());
        }
        warnAboutExpiry();
    }

    private void warnAboutExpiry() {
        Instant now = clock.instant();
        Instant expiry = identity.expiry();
        if (now.plus(EXPIRES_SOON).isBefore(expiry)
                // Use the absolute value, because the clock may have been set back since the last warning.
                || Duration.between(lastExpiryWarning, now).abs().compareTo(REMINDER) < 0) {
            return;
        }
        lastExpiryWarning = now;
        if (now.isBefore(expiry)) {
            LOG.warn("{} of {} expires at {}", use.what, status().owner(), expiry);
        } else {
            LOG.error("{} of {} expired at {}", use.what, status().owner(), expiry);
        }
    }

    @Override
    public void close() {
        watch.shutdownNow();
    }
}
