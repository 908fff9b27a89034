package io.flomd.spring;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/**
 * Auto-configures the support for {@link Locked} methods.
 *
 * <p>Internal: public only for Spring Boot. Applications may refer to this class to exclude it or to order their own
 * auto-configurations.
 */
@AutoConfiguration(
        after = FlomClientAutoConfiguration.class,
        // LockedStartAdvisor must be registered after the transaction advisor. Two class names are listed, because
        // TransactionAutoConfiguration is in different packages in Spring Boot 3.5 and 4.
        afterName = {
            "org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration",
            "org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration"
        })
@Import(LockedProxies.class)
public class FlomLocksAutoConfiguration {
    /** The method is static, because Spring creates advisors before ordinary beans. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LockedAdvisor flomLockedAdvisor(ConfigurableBeanFactory beans) {
        return new LockedAdvisor(beans);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @ConditionalOnClass(name = LockedInterceptor.TRANSACTIONS)
    static LockedStartAdvisor flomLockedStartAdvisor(LockedAdvisor advisor, Environment environment) {
        return new LockedStartAdvisor(advisor.methods, environment);
    }

    /**
     * The return type is a plain interface, because Spring loads the return types of all bean methods even if spring-tx
     * is absent.
     */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @ConditionalOnClass(name = "org.springframework.transaction.ConfigurableTransactionManager")
    static BeanPostProcessor flomLockedTransactions() {
        return new LockedTransactions();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LockedCallbacks flomLockedCallbacks(LockedAdvisor advisor) {
        return new LockedCallbacks(advisor.methods);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static RetriedCallers flomRetriedCallers() {
        return new RetriedCallers();
    }
}
