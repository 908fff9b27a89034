package io.flomd.config;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.AotDetector;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.context.ApplicationListener;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/**
 * Starts the service from the bean definitions that the build generated with Spring AOT, if the configuration allows
 * it.
 *
 * <p>The generated definitions save the evaluation of Spring Boot's auto-configuration, but the conditions of that
 * auto-configuration were evaluated at build time, with the built-in settings. A setting such as
 * {@code management.server.port} would silently have no effect. The generated definitions are therefore used only if
 * every Spring setting either has its built-in value or is known to be read at run time. With any other setting, the
 * service starts in the regular way. No bean of flomd depends on a condition, so the {@code flom.*} settings may have
 * any value.
 */
public final class AotSelection implements ApplicationListener<ApplicationEnvironmentPreparedEvent> {
    /** Prefixes of the settings that can affect the conditions of Spring's auto-configuration. */
    private static final List<ConfigurationPropertyName> OF_SPRING = names("spring", "server", "management");

    /**
     * Settings that do not affect any condition of Spring's auto-configuration. Each name also covers all settings
     * nested below it.
     */
    private static final List<ConfigurationPropertyName> READ_AT_RUN_TIME = names(
            "server.address",
            "server.port",
            "server.ssl",
            "spring.application",
            "spring.config",
            "spring.lifecycle",
            "spring.main.banner-mode",
            "spring.ssl");

    /** Part of the name that Spring Boot gives to the built-in {@code application.yml}. */
    private static final String BUILT_IN = "class path resource [application.yml]";

    /**
     * Whether this JVM was started with {@code -jar}. Only then is the class path known to be the same as at build
     * time.
     */
    public static boolean hasClassPathOfBuild() {
        String jar = System.getProperty("java.class.path", "");
        return jar.endsWith(".jar") && (System.getProperty("sun.java.command", "") + " ").startsWith(jar + " ");
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        SpringProperties.setFlag(AotDetector.AOT_ENABLED, allowsAot(event.getEnvironment()));
    }

    static boolean allowsAot(Environment environment) {
        IterableConfigurationPropertySource builtIn = sourcesOf(environment)
                .filter(source -> source.getUnderlyingSource() instanceof OriginTrackedMapPropertySource file
                        && file.getName().contains(BUILT_IN))
                .findFirst()
                .orElse(null);
        return builtIn != null
                && sourcesOf(environment)
                        .filter(source -> !source.equals(builtIn))
                        .allMatch(source -> source.stream()
                                .filter(name -> isAmong(OF_SPRING, name) && !isAmong(READ_AT_RUN_TIME, name))
                                .allMatch(name -> Objects.equals(valueOf(name, source), valueOf(name, builtIn))));
    }

    private static Stream<IterableConfigurationPropertySource> sourcesOf(Environment environment) {
        Stream.Builder<IterableConfigurationPropertySource> sources = Stream.builder();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource iterable) {
                sources.add(iterable);
            }
        }
        return sources.build();
    }

    private static @Nullable String valueOf(ConfigurationPropertyName name, ConfigurationPropertySource source) {
        ConfigurationProperty property = source.getConfigurationProperty(name);
        return property == null ? null : property.getValue().toString();
    }

    private static boolean isAmong(List<ConfigurationPropertyName> prefixes, ConfigurationPropertyName name) {
        return prefixes.stream().anyMatch(prefix -> prefix.equals(name) || prefix.isAncestorOf(name));
    }

    private static List<ConfigurationPropertyName> names(String... names) {
        return Stream.of(names).map(ConfigurationPropertyName::of).toList();
    }
}
