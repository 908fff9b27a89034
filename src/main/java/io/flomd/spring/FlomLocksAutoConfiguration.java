package io.flomd.spring;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;

/**
 * Enables {@link Locked} methods.
 *
 * <p>Internal: public only for Spring Boot. Applications may name this class to exclude it or to order their own.
 */
@AutoConfiguration(
        after = FlomClientAutoConfiguration.class,
        // LockedStartAdvisor must follow the advisor for transactions, of Spring Boot 3.5 or 4.
        afterName = {
            "org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration",
            "org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration"
        })
@Import(LockedProxies.class)
public class FlomLocksAutoConfiguration {
    /** Static, because Spring creates advisors before other beans. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LockedAdvisor flomLockedAdvisor(ConfigurableBeanFactory beans) {
        return new LockedAdvisor(beans);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @ConditionalOnClass(name = LockedInterceptor.TRANSACTIONS)
    static LockedStartAdvisor flomLockedStartAdvisor(LockedAdvisor advisor) {
        return new LockedStartAdvisor(advisor.methods);
    }

    /** Returns an interface, because Spring reads the types of all methods, also without the library. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @ConditionalOnClass(name = "org.springframework.transaction.ConfigurableTransactionManager")
    static BeanPostProcessor flomLockedTransactions() {
        return new LockedTransactions();
    }
}
