package io.flomd.spring;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Warns at startup if an outage would stop scheduled tasks that have no lock, because a method with
 * {@link Locked#oncePer} would wait on the scheduler's only thread. It says nothing if it cannot tell which scheduler
 * is used.
 */
final class SchedulerCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SchedulerCheck.class);

    private SchedulerCheck() {}

    static void warnOfSharedThread(List<LockedMethod> methods, BeanFactory beans) {
        if (methods.stream().allMatch(locked -> locked.once == null)) {
            return;
        }
        Set<String> others = tasksOfDefaultScheduler(beans);
        Set<String> jobs = new TreeSet<>();
        for (LockedMethod locked : methods) {
            String name = ClassUtils.getQualifiedMethodName(locked.method);
            if (others.remove(name) && locked.once != null && !isAsync(locked.method)) {
                jobs.add(name);
            }
        }
        if (!jobs.isEmpty() && !others.isEmpty() && hasOneThread(beans)) {
            LOG.warn(
                    "The scheduler has one thread, so the tasks {} will not run while one of the jobs {} waits for a"
                            + " lock server, which can take minutes. Give it at least {} threads"
                            + " (spring.task.scheduling.pool.size).",
                    others,
                    jobs,
                    jobs.size() + 1);
        }
    }

    /** Returns qualified method names. Spring wraps each task, so only its description reveals the method. */
    private static Set<String> tasksOfDefaultScheduler(BeanFactory beans) {
        Set<String> names = new TreeSet<>();
        beans.getBeanProvider(ScheduledTaskHolder.class).stream()
                .flatMap(holder -> holder.getScheduledTasks().stream())
                .filter(task -> !namesScheduler(task.getTask().getRunnable()))
                .forEach(task -> names.add(task.toString()));
        return names;
    }

    private static boolean namesScheduler(Runnable task) {
        return task instanceof SchedulingAwareRunnable aware && StringUtils.hasLength(aware.getQualifier());
    }

    private static boolean isAsync(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class);
    }

    private static boolean hasOneThread(BeanFactory beans) {
        // An application's configurer may replace the scheduler. That of Spring Boot only adds observations.
        return beans.getBeanProvider(SchedulingConfigurer.class).stream()
                        .allMatch(configurer -> configurer.getClass().getName().startsWith("org.springframework.boot."))
                && beans.getBeanProvider(TaskScheduler.class).getIfUnique() instanceof ThreadPoolTaskScheduler scheduler
                && scheduler.getScheduledExecutor() instanceof ScheduledThreadPoolExecutor pool
                && pool.getCorePoolSize() == 1;
    }
}
