package io.flomd.config;

import io.flomd.config.settings.BoundValues;
import io.flomd.config.settings.ClusterProperties;
import io.flomd.config.settings.FlomConfSource;
import io.flomd.config.settings.FlomProperties;
import io.flomd.config.settings.IneffectiveSettingsCheck;
import io.flomd.config.settings.LockingProperties;
import io.flomd.config.settings.SettingsConfiguration;
import io.flomd.config.settings.SettingsLocations;
import io.flomd.config.settings.StartFailureAnalyzer;
import io.flomd.config.settings.Storage;
import io.flomd.config.settings.TlsProperties;
import io.flomd.table.model.LockLimits;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.commons.logging.impl.NoOpLog;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServerSslBundle;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Repeats the part of a start that reads and checks files, with the arguments and variables of this process. It opens
 * no port and no data directory, and changes nothing in the running server. Not thread-safe.
 */
final class StartRehearsal {
    /** Matches the names of the property sources that a start derives from files. */
    private static final Pattern DERIVED = Pattern.compile("Config (resource|tree) .*|flom\\.(conf|tls)");

    private static final List<String> HTTPS = List.of("server.ssl", "management.server.ssl");

    private final ConfigurableEnvironment running;
    private final Set<Path> startFiles;
    private Set<Path> files;

    StartRehearsal(ConfigurableEnvironment running) {
        this.running = running;
        startFiles = filesOf(running);
        files = startFiles;
    }

    /** Returns the files that the start and the latest rehearsal have found. */
    Set<Path> files() {
        return files;
    }

    /** Returns why a start would fail now, or null if the files are valid. */
    @Nullable
    String problem() {
        ConfigurableEnvironment next = new AbstractEnvironment() {};
        running.getPropertySources().stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)
                        && !DERIVED.matcher(source.getName()).matches())
                .forEach(next.getPropertySources()::addLast);
        ConfigurationPropertySources.attach(next);
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            ConfigDataEnvironmentPostProcessor.applyTo(next);
            new FlomConfSource(destination -> new NoOpLog()).addTo(next);
            files = filesOf(next);
            files.addAll(startFiles);
            context.setEnvironment(next);
            bind(context);
            check(context);
            return null;
        } catch (RuntimeException e) {
            FailureAnalysis analysis = new StartFailureAnalyzer(next).analyze(e);
            return analysis == null
                    ? NestedExceptionUtils.getMostSpecificCause(e).toString()
                    : analysis.getDescription();
        }
    }

    private static void bind(AnnotationConfigApplicationContext context) {
        new IneffectiveSettingsCheck().initialize(context);
        new SettingsLocations().initialize(context);
        new ServerTls().initialize(context);
        new BoundValues().initialize(context);
        context.register(SettingsConfiguration.class, SslAutoConfiguration.class);
        // The beans are created after the refresh, because Spring would log a failure during it as a failed start.
        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
        context.refresh();
        context.getBeansWithAnnotation(ConfigurationProperties.class);
        Binder.get(context.getEnvironment())
                .bindOrCreate("server", org.springframework.boot.web.server.autoconfigure.ServerProperties.class);
    }

    private static void check(ApplicationContext context) {
        SslBundles bundles = context.getBean(SslBundles.class);
        context.getBean(FlomProperties.Access.class).read();
        HttpConfiguration.checkClientsFile(context.getBean(FlomProperties.Admin.class));
        ClusterProperties cluster = context.getBean(ClusterProperties.class);
        int port = context.getBean(FlomProperties.Daemon.class).unicastPort();
        if (Storage.of(cluster, port, context.getEnvironment()::getProperty).isPersistent()) {
            ClusterNode.engineSettings(cluster, context.getBean(LockingProperties.class), LockLimits.INITIAL, "");
        }
        if (!cluster.bundle().isEmpty()) {
            ReloadingTls.verify(
                    ReloadingTls.Use.NODES,
                    null,
                    cluster.bundle(),
                    bundles,
                    ReloadingTls.Identity::requireUsableBetweenNodes);
        }
        TlsProperties tls = context.getBean(TlsProperties.class);
        tls.check();
        if (tls.isOn()) {
            ReloadingTls.verify(ReloadingTls.Use.CLIENTS, tls.files(), tls.bundle(), bundles, identity -> {
                ServerTls.contextOf(tls, identity);
                ServerTls.shareWithHttp(tls, identity, bundles);
            });
        }
        ServerTls.checkHttp(context.getEnvironment(), bundles);
        for (String prefix : HTTPS) {
            Binder.get(context.getEnvironment()).bind(prefix, Ssl.class).ifBound(ssl -> {
                if (ssl.isEnabled()) {
                    WebServerSslBundle.get(ssl, bundles).createSslContext();
                }
            });
        }
    }

    private static Set<Path> filesOf(ConfigurableEnvironment environment) {
        Binder binder = Binder.get(environment);
        List<String> values = new ArrayList<>();
        for (String key : List.of("flom.config-file", "flom.admin.clients-file")) {
            binder.bind(key, String.class).ifBound(values::add);
        }
        for (String prefix : List.of("flom.tls", "spring.ssl.bundle", "server.ssl", "management.server.ssl")) {
            binder.bind(prefix, Bindable.mapOf(String.class, String.class)).ifBound(all -> values.addAll(all.values()));
        }
        Set<Path> found = new LinkedHashSet<>(SettingsLocations.readBy(environment));
        // Unlike a Path, a File accepts any text, such as a password.
        values.stream()
                .map(value -> new File(value.strip().replaceFirst("^file:", "")))
                .filter(file -> file.exists() && !file.isDirectory())
                .forEach(file -> found.add(file.toPath().toAbsolutePath()));
        return found;
    }
}
