package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/**
 * Reports to Spring Boot 4 whether the application can acquire locks. The counterpart for Spring Boot 3.5 is in
 * {@code src/libraries/starter}.
 *
 * <p>Internal: public only for Spring Boot. Applications may name this class to exclude it or to order their own.
 */
@AutoConfiguration(after = FlomClientAutoConfiguration.class)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnEnabledHealthIndicator("flom")
public class FlomHealthAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = "flomHealthIndicator")
    HealthIndicator flomHealthIndicator(ObjectProvider<FlomClient> clients) {
        ServerCheck check = new ServerCheck(clients);
        return new AbstractHealthIndicator() {
            /**
             * Omits the exception, because Spring Boot would log its stack trace at each check. {@link ServerLog} logs
             * the reason.
             */
            @Override
            protected void doHealthCheck(Health.Builder builder) {
                try {
                    builder.up().withDetail("server", check.servers());
                } catch (FlomException e) {
                    builder.down().withDetail("error", e.toString());
                }
            }
        };
    }
}
