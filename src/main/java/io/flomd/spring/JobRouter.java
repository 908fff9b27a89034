package io.flomd.spring;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.TaskSchedulerRouter;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Passes scheduled jobs to a scheduler of their own, unless their annotation names one. */
final class JobRouter extends TaskSchedulerRouter {
    /** Qualified method names. Spring wraps each task, so only its description reveals the method. */
    private final Set<String> jobs = new HashSet<>();

    private final Supplier<TaskScheduler> ofJobs;

    JobRouter(List<Method> methods, Supplier<TaskScheduler> ofJobs) {
        this.ofJobs = ofJobs;
        for (Method method : methods) {
            jobs.add(ClassUtils.getQualifiedMethodName(method));
            jobs.add(ClassUtils.getQualifiedMethodName(ClassUtils.getInterfaceMethodIfPossible(method, null)));
        }
    }

    @Override
    protected TaskScheduler determineTargetScheduler(Runnable task) {
        TaskScheduler usual = super.determineTargetScheduler(task);
        boolean namesScheduler =
                task instanceof SchedulingAwareRunnable aware && StringUtils.hasLength(aware.getQualifier());
        // A test may have replaced the scheduler of Spring Boot, so that nothing runs.
        boolean isReal = usual instanceof ThreadPoolTaskScheduler || usual instanceof SimpleAsyncTaskScheduler;
        return isReal && !namesScheduler && jobs.contains(task.toString()) ? ofJobs.get() : usual;
    }
}
