package io.flomd.config.settings;

import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** A minimal application that only binds and validates the settings, without starting a server. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({
    FlomProperties.Daemon.class,
    FlomProperties.Network.class,
    LockingProperties.class,
    ServerProperties.class,
    FlomProperties.Discovery.class,
    FlomProperties.Logging.class,
    FlomProperties.Http.class,
    TlsProperties.class,
    FlomProperties.Access.class,
    FlomProperties.Admin.class,
    FlomProperties.Metrics.class,
    ClusterProperties.class
})
@Import(SettingsValidator.class)
public class Bound {
    /** Starts the application with these arguments and no environment variables. */
    public static ConfigurableApplicationContext run(String... arguments) {
        return run(Map.of(), arguments);
    }

    /** Starts the application with these environment variables instead of the real ones. */
    public static ConfigurableApplicationContext run(Map<String, Object> variables, String... arguments) {
        SpringApplication application = new SpringApplication(Bound.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setEnvironment(environment(variables));
        return application.run(arguments);
    }

    static StandardEnvironment environment(Map<String, Object> variables) {
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        return environment;
    }
}
