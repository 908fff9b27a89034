package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Health of the client with Spring Boot 3.5, whose classes are in other packages than in Spring Boot 4.
 *
 * <p>Internal: public only for Spring Boot. Applications may name this class to exclude it or to order their own.
 */
@AutoConfiguration(after = FlomClientAutoConfiguration.class)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnEnabledHealthIndicator("flom")
public class FlomHealthBoot3AutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = "flomHealthIndicator")
    HealthIndicator flomHealthIndicator(ObjectProvider<FlomClient> clients) {
        ServerCheck check = new ServerCheck(clients);
        return () -> {
            try {
                return Health.up().withDetail("server", check.servers()).build();
            } catch (FlomException e) {
                return Health.down().withDetail("error", e.toString()).build();
            }
        };
    }
}
