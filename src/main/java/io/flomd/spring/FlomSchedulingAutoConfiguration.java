package io.flomd.spring;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.task.SimpleAsyncTaskSchedulerBuilder;
import org.springframework.boot.task.ThreadPoolTaskSchedulerBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.scheduling.config.TaskSchedulerRouter;

/**
 * Gives the methods with {@link Locked#oncePer} a second scheduler with the settings of Spring Boot's own. That one has
 * a single thread by default, so a job that waits for its lock or a server would stop all other tasks. An application
 * that defines a scheduler keeps its choice.
 *
 * <p>Internal: public only for Spring Boot. Applications may refer to this class to exclude it or to order their own
 * auto-configurations.
 */
@AutoConfiguration(beforeName = "org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration")
@ConditionalOnBean(name = TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME)
@ConditionalOnMissingBean({TaskScheduler.class, ScheduledExecutorService.class})
public class FlomSchedulingAutoConfiguration {
    private static final String SCHEDULER = "flomJobScheduler";
    private static final String THREADS = "scheduling-job-";

    @Bean
    SchedulingConfigurer flomJobRouting(ObjectProvider<LockedAdvisor> advisors, BeanFactory beans) {
        return tasks -> {
            List<Method> jobs = advisors.stream()
                    .flatMap(advisor -> advisor.methods.all().stream())
                    .filter(locked -> locked.once != null)
                    .map(locked -> locked.method)
                    .toList();
            if (!jobs.isEmpty() && tasks.getScheduler() instanceof TaskSchedulerRouter) {
                JobRouter router = new JobRouter(jobs, () -> beans.getBean(SCHEDULER, TaskScheduler.class));
                router.setBeanFactory(beans);
                tasks.setTaskScheduler(router);
            }
        };
    }

    /** The declared type is not that of a scheduler, so that Spring Boot still creates its own. */
    @Bean(name = SCHEDULER, autowireCandidate = false)
    @Lazy
    Object flomJobScheduler(BeanFactory beans) {
        return beans.getBean(TaskSchedulerRouter.DEFAULT_TASK_SCHEDULER_BEAN_NAME) instanceof SimpleAsyncTaskScheduler
                ? beans.getBean(SimpleAsyncTaskSchedulerBuilder.class)
                        .threadNamePrefix(THREADS)
                        .build()
                : beans.getBean(ThreadPoolTaskSchedulerBuilder.class)
                        .threadNamePrefix(THREADS)
                        .build();
    }
}
