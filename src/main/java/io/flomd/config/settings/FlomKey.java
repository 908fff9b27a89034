package io.flomd.config.settings;

import java.lang.reflect.Parameter;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.validator.constraints.Range;
import org.hibernate.validator.constraints.time.DurationMax;
import org.hibernate.validator.constraints.time.DurationMin;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;

/**
 * Describes one setting, as declared by a component of a properties record.
 *
 * @param name the full name, for example {@code flom.daemon.unicast-port}
 * @param defaultText the default as written in application.yml, with list elements separated by commas
 * @param allowed a description of the allowed values, for error messages
 * @param advice a sentence for whoever has set a value outside the allowed range, or an empty string
 * @param isText whether the values are strings rather than numbers, durations or booleans
 */
public record FlomKey(
        ConfigurationPropertyName name,
        String defaultText,
        String allowed,
        String advice,
        boolean isList,
        boolean isText) {
    static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("flom");

    /** The setting that names a flom.conf file. It is the only setting that does not belong to a section. */
    static final FlomKey CONFIG_FILE =
            new FlomKey(ROOT.append("config-file"), "", "empty (none), or the path of a file", "", false, true);

    public static final List<FlomKey> ALL = Stream.concat(
                    Stream.of(CONFIG_FILE),
                    Arrays.stream(SettingsConfiguration.class
                                    .getAnnotation(EnableConfigurationProperties.class)
                                    .value())
                            .flatMap(FlomKey::ofSection))
            .toList();

    /**
     * Returns the setting with this name, or null if there is none. The name may use any spelling that Spring accepts,
     * and may end with a list index.
     */
    static @Nullable FlomKey find(ConfigurationPropertyName name) {
        return ALL.stream().filter(key -> key.includes(name)).findFirst().orElse(null);
    }

    /** Whether {@code other} names this setting or one of its list elements. */
    boolean includes(ConfigurationPropertyName other) {
        return name.equals(other) || (isList && other.isLastElementIndexed() && name.isParentOf(other));
    }

    /** Returns the name of the setting's section, for example {@code flom.daemon}. */
    ConfigurationPropertyName section() {
        return name.getParent();
    }

    /**
     * Returns the raw values from the source with the highest precedence, with one property for each list element. The
     * result is empty if no source has this setting.
     */
    List<ConfigurationProperty> valuesIn(Environment environment) {
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            ConfigurationProperty whole = source.getConfigurationProperty(name);
            List<ConfigurationProperty> found = whole != null ? List.of(whole) : entriesIn(source);
            if (!found.isEmpty()) {
                return found;
            }
        }
        return List.of();
    }

    private List<ConfigurationProperty> entriesIn(ConfigurationPropertySource source) {
        return !isList
                ? List.of()
                : IntStream.iterate(0, index -> index + 1)
                        .mapToObj(index -> source.getConfigurationProperty(name.append("[" + index + "]")))
                        .takeWhile(Objects::nonNull)
                        .toList();
    }

    private static Stream<FlomKey> ofSection(Class<?> section) {
        ConfigurationProperties annotation = section.getAnnotation(ConfigurationProperties.class);
        ConfigurationPropertyName prefix = ConfigurationPropertyName.of(annotation.value());
        // @DefaultValue is present only on the constructor's parameters, not on the record's components.
        return Arrays.stream(section.getDeclaredConstructors()[0].getParameters())
                .map(parameter -> new FlomKey(
                        prefix.append(dashed(parameter.getName())),
                        String.join(
                                ",", parameter.getAnnotation(DefaultValue.class).value()),
                        allowed(parameter),
                        advice(parameter),
                        Collection.class.isAssignableFrom(parameter.getType()),
                        parameter.getType() == String.class || Collection.class.isAssignableFrom(parameter.getType())));
    }

    /** The default message of a constraint is a reference in braces. */
    private static String advice(Parameter component) {
        Range range = component.getAnnotation(Range.class);
        return range == null || range.message().startsWith("{") ? "" : range.message();
    }

    private static String allowed(Parameter component) {
        Range range = component.getAnnotation(Range.class);
        if (range != null) {
            return (component.getType() == AutoLimit.class ? "auto, or " : "") + range.min() + " to " + range.max();
        }
        DurationMin min = component.getAnnotation(DurationMin.class);
        DurationMax max = component.getAnnotation(DurationMax.class);
        if (min != null && max != null) {
            return duration(min.days(), min.hours(), min.minutes(), min.seconds(), min.millis()) + " to "
                    + duration(max.days(), max.hours(), max.minutes(), max.seconds(), max.millis());
        }
        AllowedText text = component.getAnnotation(AllowedText.class);
        if (text != null) {
            return text.value().allowed();
        }
        if (component.getType() == boolean.class) {
            return "true or false";
        }
        throw new IllegalStateException(component + " does not declare its allowed values");
    }

    private static String duration(long days, long hours, long minutes, long seconds, long millis) {
        String brief = millis > 0 ? millis + "ms" : seconds + "s";
        return days > 0 ? days + "d" : hours > 0 ? hours + "h" : minutes > 0 ? minutes + "m" : brief;
    }

    static String dashed(String component) {
        return component.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
    }
}
