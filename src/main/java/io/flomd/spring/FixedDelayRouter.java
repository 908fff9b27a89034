package io.flomd.spring;

import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Supplier;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.config.TaskSchedulerRouter;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * With virtual threads, Spring runs all tasks with a fixed delay on one thread, to which no {@link SpareThread} can be
 * added. This router gives each such task that may wait for a job's lock a scheduler of its own.
 */
final class FixedDelayRouter extends TaskSchedulerRouter {
    /** Qualified method names. Spring wraps each task, so only its description reveals the method. */
    private final Set<String> jobs = new HashSet<>();

    /** Whether a job has no schedule of its own, so that any task may call it. */
    private final boolean hasCalledJob;

    private final Supplier<TaskScheduler> newScheduler;

    FixedDelayRouter(List<Method> methods, Supplier<TaskScheduler> newScheduler) {
        this.newScheduler = newScheduler;
        this.hasCalledJob = methods.stream()
                .anyMatch(method -> AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class)
                        .isEmpty());
        for (Method method : methods) {
            jobs.add(ClassUtils.getQualifiedMethodName(method));
            jobs.add(ClassUtils.getQualifiedMethodName(ClassUtils.getInterfaceMethodIfPossible(method, null)));
        }
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant start, Duration delay) {
        return schedulerOf(task).scheduleWithFixedDelay(task, start, delay);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
        return schedulerOf(task).scheduleWithFixedDelay(task, delay);
    }

    private TaskScheduler schedulerOf(Runnable task) {
        TaskScheduler usual = determineTargetScheduler(task);
        boolean namesScheduler =
                task instanceof SchedulingAwareRunnable aware && StringUtils.hasLength(aware.getQualifier());
        boolean mayWait = hasCalledJob || jobs.contains(task.toString());
        return mayWait && !namesScheduler && usual instanceof SimpleAsyncTaskScheduler ? newScheduler.get() : usual;
    }
}
