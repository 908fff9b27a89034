package io.flomd.spring;

import io.flomd.client.FlomClient;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configures the lock provider for ShedLock.
 *
 * <p>Internal: public only for Spring Boot. Applications may refer to this class to exclude it or to order their own
 * auto-configurations.
 */
@AutoConfiguration(after = FlomClientAutoConfiguration.class)
@ConditionalOnClass(LockProvider.class)
public class FlomShedLockAutoConfiguration {
    @Bean
    @ConditionalOnSingleCandidate(FlomClient.class)
    @ConditionalOnMissingBean(LockProvider.class)
    FlomLockProvider flomLockProvider(ObservedClients clients, FlomClientProperties properties) {
        return new FlomLockProvider(
                clients.ofJobs("shedlock", ""), properties.shedlock().atMost());
    }
}
