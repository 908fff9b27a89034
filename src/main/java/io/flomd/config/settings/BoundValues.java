package io.flomd.config.settings;

import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.PropertyResolver;

/**
 * Handles two easily overlooked mistakes in the settings while Spring binds them.
 *
 * <p>It strips whitespace around the string values under {@code flom}, because many file formats preserve trailing
 * spaces. It also rejects any duration without a unit, even in Spring's own settings: Spring would read {@code 30} as
 * 30 milliseconds, which is rarely what the user meant.
 */
public final class BoundValues implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    /**
     * Whitespace is not stripped from the cluster secret. Earlier releases keep that whitespace, and the secret must be
     * identical on nodes of all releases.
     */
    private static final ConfigurationPropertyName SECRET = ConfigurationPropertyName.of("flom.cluster.secret");

    private static final Pattern NUMBER = Pattern.compile("\\s*[+-]?[0-9]+\\s*");

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurationPropertiesBindHandlerAdvisor advisor = handler -> new Handler(handler, context.getEnvironment());
        context.getBeanFactory().registerSingleton(BoundValues.class.getName(), advisor);
    }

    private static final class Handler extends AbstractBindHandler {
        private final PropertyResolver placeholders;

        Handler(BindHandler parent, PropertyResolver placeholders) {
            super(parent);
            this.placeholders = placeholders;
        }

        @Override
        public @Nullable Object onSuccess(
                ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
            ConfigurationProperty property = context.getConfigurationProperty();
            if (result instanceof Duration && property != null) {
                String text = placeholders.resolvePlaceholders(
                        String.valueOf(property.getValue()).strip());
                if (NUMBER.matcher(text).matches()) {
                    throw new IllegalArgumentException(
                            text + ": a duration requires a unit (ns, us, ms, s, m, h or d), as in 10s");
                }
            }
            boolean isOurText = result instanceof String && FlomKey.ROOT.isAncestorOf(name) && !name.equals(SECRET);
            return super.onSuccess(name, target, context, isOurText ? ((String) result).strip() : result);
        }
    }
}
