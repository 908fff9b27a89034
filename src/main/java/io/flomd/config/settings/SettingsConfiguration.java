package io.flomd.config.settings;

import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Binds and validates all settings. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({
    FlomProperties.Daemon.class,
    FlomProperties.Network.class,
    LockingProperties.class,
    TlsProperties.class,
    FlomProperties.Access.class,
    ClusterProperties.class,
    ServerProperties.class,
    FlomProperties.Discovery.class,
    FlomProperties.Logging.class,
    FlomProperties.Http.class,
    FlomProperties.Lease.class,
    FlomProperties.Admin.class,
    FlomProperties.Metrics.class,
    FlomProperties.Tracing.class
})
@Import(SettingsValidator.class)
public class SettingsConfiguration {}
