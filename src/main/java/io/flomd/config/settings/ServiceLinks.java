package io.flomd.config.settings;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Hides environment variables such as {@code FLOM_CLUSTER_PORT=tcp://10.0.0.1:28016}. Kubernetes sets them in every pod
 * for each Service of the namespace, and Spring would take them for settings.
 */
public final class ServiceLinks implements EnvironmentPostProcessor, Ordered {
    private static final Pattern LINK = Pattern.compile("(FLOM|SERVER|MANAGEMENT)(_\\w+)?_PORT=(tcp|udp|sctp)://.*");

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof SystemEnvironmentPropertySource variables) {
                Map<String, Object> kept = new HashMap<>(variables.getSource());
                if (kept.entrySet()
                        .removeIf(variable -> LINK.matcher(variable.getKey() + "=" + variable.getValue())
                                .matches())) {
                    environment
                            .getPropertySources()
                            .replace(source.getName(), new SystemEnvironmentPropertySource(source.getName(), kept));
                }
            }
        }
    }
}
