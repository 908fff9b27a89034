package io.flomd.config;

import io.flomd.config.settings.EffectiveFlomConf;
import io.flomd.config.settings.SettingsConfiguration;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

@Configuration(proxyBeanMethods = false)
@Import({
    SettingsConfiguration.class,
    LockingConfiguration.class,
    ListenerConfiguration.class,
    ObservabilityConfiguration.class,
    SystemdConfiguration.class,
    ForwardedHeadersConfiguration.class,
    HttpConfiguration.class,
    EffectiveFlomConf.class
})
public class FlomConfiguration {
    /**
     * Exempts all beans from lazy initialization, because nothing would ever ask for guards such as the deadlock
     * detector.
     */
    @Bean
    static LazyInitializationExcludeFilter eagerBeans() {
        return (name, definition, type) -> true;
    }
}
