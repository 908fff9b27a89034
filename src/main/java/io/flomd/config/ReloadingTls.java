package io.flomd.config;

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
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Certificate of this process, replaced when its files or its SSL bundle change. Existing connections keep the old one,
 * and so do new ones if the new one cannot be used. Thread-safe.
 *
 * @param <T> context that connections are created with
 */
final class ReloadingTls<T> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadingTls.class);
    /** Remaining validity from which the log contains a daily warning. */
    private static final Duration EXPIRES_SOON = Duration.ofDays(14);

    private static final Duration REMINDER = Duration.ofDays(1);
    /** More than any usable file has. */
    private static final int MAX_BYTES = 2_000_000;

    private final Use use;
    private final @Nullable TlsFiles files;
    private final String bundle;
    private final SslBundles bundles;
    private final BiFunction<@Nullable T, Identity, T> maker;
    private final Clock clock;
    private final SafeCounter replaced;
    private final SafeCounter failed;
    private final ScheduledExecutorService watch;
    /** Last checked contents of the files or bundle, usable or not. */
    private Object lastContent;

    private volatile Identity identity;
    private volatile T context;
    private Instant reminded = Instant.EPOCH;

    enum Use {
        CLIENTS("the TLS certificate", "flom.tls", LockMeters.TLS_EXPIRY, LockMeters.TLS_RELOADS),
        NODES(
                "the certificate for other nodes",
                "flom.cluster",
                LockMeters.CLUSTER_TLS_EXPIRY,
                LockMeters.CLUSTER_TLS_RELOADS);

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

    /** Certificate with its key, and the trusted authorities. */
    record Identity(KeyManagerFactory keys, TrustManagerFactory trust, PeerNames names, Instant expiry) {
        private static Identity of(TlsIdentity files) {
            return new Identity(files.keyManagers(), files.trustManagers(), files.names(), files.expiry());
        }

        private static Identity of(SslBundle bundle) throws KeyStoreException {
            KeyStore store = bundle.getStores().getKeyStore();
            if (store != null) {
                for (String alias : Collections.list(store.aliases())) {
                    if (store.isKeyEntry(alias) && store.getCertificate(alias) instanceof X509Certificate certificate) {
                        return new Identity(
                                bundle.getManagers().getKeyManagerFactory(),
                                bundle.getManagers().getTrustManagerFactory(),
                                PeerNames.of(certificate),
                                certificate.getNotAfter().toInstant());
                    }
                }
            }
            throw new IllegalArgumentException("it has no certificate with a key; allowed is a bundle with a keystore");
        }
    }

    /**
     * Loads the certificate and starts to watch it.
     *
     * @param files files with the certificate; null to use the bundle
     * @param interval interval between checks of the files and the expiry date
     * @param maker creates the context from the previous one, null at first, and the certificate
     * @throws StartException if the certificate cannot be used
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
            BiFunction<@Nullable T, Identity, T> maker) {
        this.use = use;
        this.files = files;
        this.bundle = bundle;
        this.bundles = bundles;
        this.maker = maker;
        this.clock = clock;
        String setting = use.section + (files == null ? ".bundle = " + bundle : "") + ": ";
        if (files == null && !bundles.getBundleNames().contains(bundle)) {
            throw new StartException(
                    EscapedText.of(setting + "there is no such bundle; allowed are " + bundles.getBundleNames()));
        }
        try {
            lastContent = content();
            identity = read();
            context = maker.apply(null, identity);
        } catch (TlsFileException | KeyStoreException | RuntimeException e) {
            throw new StartException(EscapedText.of(setting + e.getMessage()), e);
        }
        replaced = meters.counter(use.reloads, "replaced");
        failed = meters.counter(use.reloads, "failed");
        meters.gauge(use.expiry, () -> identity.expiry().getEpochSecond());
        LOG.info("{} is that of {}, valid until {}", use.what, status().owner(), identity.expiry());
        if (files == null) {
            bundles.addBundleUpdateHandler(bundle, updated -> check());
        }
        watch = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("flom-tls-watch", true));
        // Check at once, because the bundle may have changed since it was read.
        watch.scheduleWithFixedDelay(this::check, 0, interval.toMillis(), TimeUnit.MILLISECONDS);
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

    private Identity read() throws TlsFileException, KeyStoreException {
        return files == null ? Identity.of(bundles.getBundle(bundle)) : Identity.of(TlsIdentity.load(files));
    }

    /** Returns an object that is equal while the bundle or the files are unchanged. */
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

    /** Applies changes. Catches all failures, because they would silently end the watch. */
    private synchronized void check() {
        try {
            Object now = content();
            if (!now.equals(lastContent)) {
                lastContent = now;
                Identity next = read();
                context = maker.apply(context, next);
                identity = next;
                reminded = Instant.EPOCH;
                replaced.increment();
                LOG.info(
                        "{} is replaced: new connections get that of {}, valid until {}",
                        use.what,
                        status().owner(),
                        next.expiry());
            }
        } catch (TlsFileException | KeyStoreException | RuntimeException e) {
            failed.increment();
            LOG.warn("the replacement of {} cannot be used, so the old one stays: {}", use.what, e.getMessage());
        }
        remind();
    }

    private void remind() {
        Instant now = clock.instant();
        Instant expiry = identity.expiry();
        if (now.plus(EXPIRES_SOON).isBefore(expiry)
                // The clock may have been set back by years.
                || Duration.between(reminded, now).abs().compareTo(REMINDER) < 0) {
            return;
        }
        reminded = now;
        if (now.isBefore(expiry)) {
            LOG.warn("{} of {} expires at {}", use.what, status().owner(), expiry);
        } else {
            LOG.error("{} of {} has expired at {}", use.what, status().owner(), expiry);
        }
    }

    @Override
    public void close() {
        watch.shutdownNow();
    }
}
