package io.flomd.config;

import io.flomd.text.EscapedText;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.PlaceholderResolutionException;

/**
 * Prevents a start with a setting that would silently have no effect, because its key is unknown or misplaced, or it
 * refers to nothing.
 */
final class LostSettings implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final String NAME_OF_SERVICE = "flomd.";

    /** Variables that Kubernetes sets in every pod for a service with a name such as flom-server. */
    private static final Pattern SERVICE_LINK =
            Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)");

    private static final Pattern SERVICE_URL = Pattern.compile("(tcp|udp|sctp)://.*");

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        refuseUnknown(environment);
        for (FlomKey key : FlomKey.ALL) {
            for (ConfigurationProperty property : key.valuesIn(environment)) {
                refuseUnset(environment, property);
            }
        }
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof OriginTrackedMapPropertySource file) {
                for (String name : file.getPropertyNames()) {
                    refuseMisplaced(environment, file, name);
                }
            }
        }
    }

    /**
     * Rejects unknown keys. Spring's own check ignores environment variables. This one checks those that begin with the
     * name of a section ({@code FLOM_DAEMON_…}); others with {@code FLOM_} belong to the client or other programs.
     */
    private static void refuseUnknown(ConfigurableEnvironment environment) {
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource variables) {
                checkVariables(variables);
            } else if (source instanceof IterableConfigurationPropertySource keys) {
                checkKeys(keys);
            }
        }
    }

    private static void checkKeys(IterableConfigurationPropertySource source) {
        source.stream()
                .filter(name -> FlomKey.ROOT.equals(name) || FlomKey.ROOT.isAncestorOf(name))
                .filter(name -> FlomKey.find(name) == null && !isEmptySection(source, name))
                .sorted()
                .findFirst()
                .ifPresent(name -> {
                    ConfigurationProperty property = source.getConfigurationProperty(name);
                    Object value = property == null ? "" : property.getValue();
                    throw refusal(name.toString(), value, name, StartFailures.origin(property));
                });
    }

    /**
     * Whether this is a section without keys, such as {@code flom.daemon:} in YAML, which has no effect. One with a
     * text lacks the blank that YAML requires, as in {@code port:1}.
     */
    private static boolean isEmptySection(ConfigurationPropertySource source, ConfigurationPropertyName name) {
        ConfigurationProperty property = source.getConfigurationProperty(name);
        return FlomKey.ALL.stream().anyMatch(key -> name.equals(key.section()))
                && (property == null || property.getValue().toString().isBlank());
    }

    private static void checkVariables(SystemEnvironmentPropertySource variables) {
        for (String variable : variables.getPropertyNames()) {
            String sectionPrefix = sectionPrefix(variable);
            String value = String.valueOf(variables.getProperty(variable));
            if (sectionPrefix != null
                    && FlomKey.ALL.stream().noneMatch(key -> isVariable(variable, key))
                    && !isServiceLink(variable, value)) {
                String suffix = variable.substring(sectionPrefix.length());
                ConfigurationPropertyName intended = ConfigurationPropertyName.adapt(
                        sectionPrefix.replace('_', '.') + suffix.toLowerCase(Locale.ROOT), '.');
                throw refusal(variable, value, intended, "environment");
            }
        }
    }

    private static @Nullable String sectionPrefix(String variable) {
        return FlomKey.ALL.stream()
                .filter(key -> !key.section().equals(FlomKey.ROOT))
                .map(key -> upperCase(key.section()) + "_")
                .filter(variable.toUpperCase(Locale.ROOT)::startsWith)
                .findFirst()
                .orElse(null);
    }

    /** Whether this environment variable sets the key, or an entry of its list. */
    private static boolean isVariable(String name, FlomKey key) {
        String upper = name.toUpperCase(Locale.ROOT);
        String withoutDashes = key.name().toString().replace("-", "").replace('.', '_');
        // Spring ignores an index with a trailing underscore if the name has an underscore for each dash.
        return upper.matches(upperCase(key.name()) + (key.isList() ? "(_[0-9]+)?" : ""))
                || upper.matches(withoutDashes.toUpperCase(Locale.ROOT) + (key.isList() ? "(_[0-9]+_?)?" : ""));
    }

    private static boolean isServiceLink(String variable, String value) {
        return SERVICE_LINK.matcher(variable).matches()
                || (variable.endsWith("_PORT") && SERVICE_URL.matcher(value).matches());
    }

    private static StartException refusal(String key, Object value, ConfigurationPropertyName name, String origin) {
        List<String> siblings = FlomKey.ALL.stream()
                .filter(known -> known.section().isAncestorOf(name))
                .filter(known -> !known.section().equals(FlomKey.ROOT))
                .map(known -> known.name().toString())
                .toList();
        List<String> allowed = siblings.isEmpty()
                ? FlomKey.ALL.stream()
                        .map(known -> known.section().equals(FlomKey.ROOT) ? known.name() + "" : known.section() + ".*")
                        .distinct()
                        .sorted()
                        .toList()
                : siblings;
        return new StartException(EscapedText.of(key + " = " + Secrets.shownOfUnknown(key, siblings, value))
                + ": there is no such key (" + origin + "). Allowed are " + String.join(", ", allowed));
    }

    private static String upperCase(ConfigurationPropertyName name) {
        return name.toString().replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /**
     * Rejects a reference without a value. Spring keeps its text, so <code>${NAME}</code> would be a token that is easy
     * to guess, or the name in an access rule.
     */
    private static void refuseUnset(ConfigurableEnvironment environment, ConfigurationProperty property) {
        try {
            environment.resolveRequiredPlaceholders(String.valueOf(property.getValue()));
        } catch (PlaceholderResolutionException unset) {
            String reference = EscapedText.of("${" + unset.getPlaceholder() + "}");
            throw new StartException(property.getName() + " refers to " + reference + ", which has no value ("
                    + StartFailures.origin(property) + "). Set it, or write \\" + reference
                    + " where this text itself is meant");
        }
    }

    /**
     * Rejects keys that are never read: below {@code flomd}, beside an empty {@code flom:}, or spelt like environment
     * variables in a file. Accepts them if the correct key refers to them.
     */
    private static void refuseMisplaced(
            ConfigurableEnvironment environment, OriginTrackedMapPropertySource file, String name) {
        FlomKey intended = intended(file, name);
        boolean isReferredTo = intended != null
                && intended.valuesIn(environment).stream()
                        .anyMatch(value -> value.getValue().toString().contains("${" + name));
        if (intended != null && !isReferredTo) {
            throw new StartException(EscapedText.of(
                    name + " has no effect in " + file.getName() + ": write it there as " + intended.name()));
        }
    }

    private static @Nullable FlomKey intended(OriginTrackedMapPropertySource file, String name) {
        if (name.startsWith(NAME_OF_SERVICE)) {
            return key(name.substring(NAME_OF_SERVICE.length()));
        }
        if (name.toUpperCase(Locale.ROOT).startsWith("FLOM_")) {
            return FlomKey.ALL.stream()
                    .filter(key -> isVariable(name, key))
                    .findFirst()
                    .orElse(null);
        }
        Object root = file.getProperty(FlomKey.ROOT.toString());
        return root != null && root.toString().isBlank() ? key(name) : null;
    }

    private static @Nullable FlomKey key(String name) {
        return FlomKey.find(ConfigurationPropertyName.adapt(FlomKey.ROOT + "." + name, '.'));
    }
}
