package io.flomd.spring;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.support.BeanDefinitionReaderUtils;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.task.SimpleAsyncTaskSchedulerBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.scheduling.config.TaskSchedulerRouter;

/**
 * Installs the {@link FixedDelayRouter} if the application has methods with {@link Locked#oncePer}, and uses the
 * scheduler of Spring Boot.
 *
 * <p>Internal: public only for Spring Boot. Applications may refer to this class to exclude it or to order their own
 * auto-configurations.
 */
@AutoConfiguration(beforeName = "org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration")
@ConditionalOnBean(name = TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME)
@ConditionalOnMissingBean({TaskScheduler.class, ScheduledExecutorService.class})
public class FlomSchedulingAutoConfiguration {
    @Bean
    SchedulingConfigurer flomJobRouting(ObjectProvider<LockedAdvisor> advisors, BeanFactory beans) {
        return tasks -> {
            List<Method> jobs = advisors.stream()
                    .flatMap(advisor -> advisor.methods.all().stream())
                    .filter(locked -> locked.once != null)
                    .map(locked -> locked.method)
                    .toList();
            if (!jobs.isEmpty()
                    && tasks.getScheduler() instanceof TaskSchedulerRouter
                    && beans instanceof DefaultListableBeanFactory factory) {
                FixedDelayRouter router = new FixedDelayRouter(jobs, () -> newScheduler(factory));
                router.setBeanFactory(beans);
                tasks.setTaskScheduler(router);
            }
        };
    }

    /** The scheduler has the settings of Spring Boot's own. It is a bean, so that it stops in the same way. */
    private static TaskScheduler newScheduler(DefaultListableBeanFactory beans) {
        RootBeanDefinition definition = new RootBeanDefinition(
                SimpleAsyncTaskScheduler.class,
                () -> beans.getBean(SimpleAsyncTaskSchedulerBuilder.class).build());
        definition.setAutowireCandidate(false);
        return beans.getBean(
                BeanDefinitionReaderUtils.registerWithGeneratedName(definition, beans), TaskScheduler.class);
    }
}
