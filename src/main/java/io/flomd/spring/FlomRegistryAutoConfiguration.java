package io.flomd.spring;

import io.flomd.client.FlomClient;
import java.util.UUID;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Auto-configures the lock registry and leader election for Spring Integration.
 *
 * <p>Internal: public only for Spring Boot. Applications may refer to this class to exclude it or to order their own
 * auto-configurations.
 */
@AutoConfiguration(after = FlomClientAutoConfiguration.class)
@ConditionalOnClass(LockRegistry.class)
public class FlomRegistryAutoConfiguration {
    private static final String DISTRIBUTED_LOCK = "org.springframework.integration.support.locks.DistributedLock";

    @Bean
    @Lazy
    @ConditionalOnClass(name = DISTRIBUTED_LOCK)
    @ConditionalOnSingleCandidate(FlomClient.class)
    @ConditionalOnMissingBean(LockRegistry.class)
    FlomLockRegistry flomLockRegistry(ObservedClients clients, FlomClientProperties properties) {
        return new FlomLockRegistry(clients.of("registry"), properties.registry(), properties.interruptOnLoss());
    }

    @Bean
    @Lazy
    @ConditionalOnMissingClass(DISTRIBUTED_LOCK)
    @ConditionalOnSingleCandidate(FlomClient.class)
    @ConditionalOnMissingBean(LockRegistry.class)
    PlainLockRegistry flomPlainLockRegistry(ObservedClients clients, FlomClientProperties properties) {
        return new PlainLockRegistry(clients.of("registry"), properties.registry(), properties.interruptOnLoss());
    }

    @Configuration(proxyBeanMethods = false)
    @Conditional(HasRole.class)
    static class Leader {
        @Bean
        @ConditionalOnMissingBean
        LockRegistryLeaderInitiator flomLeaderInitiator(
                ObservedClients clients, FlomClientProperties properties, ObjectProvider<Candidate> candidates) {
            Candidate candidate = candidates.getIfAvailable(() -> new DefaultCandidate(
                    UUID.randomUUID().toString(), properties.leader().role()));
            return new LockRegistryLeaderInitiator(
                    new ElectionRegistry(clients.of("leader"), properties.registry()), candidate);
        }
    }

    static class HasRole implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            String role = context.getEnvironment().getProperty(FlomClientProperties.PREFIX + ".leader.role", "");
            return !role.isBlank();
        }
    }
}
