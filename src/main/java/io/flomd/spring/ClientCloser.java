package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.JobLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Closes the application's clients after all other beans are destroyed, so that running jobs keep their locks until
 * they finish. A job that has outlasted the shutdown timeout is told that its lock is lost, but the lock is released
 * only when the job has ended. If a server has promised to return, the releases wait for it for one more shutdown
 * timeout, because the locks would otherwise stay taken for the grace time.
 *
 * <p>This class implements {@link BeanFactoryPostProcessor} only because Spring destroys beans of that type last.
 */
final class ClientCloser
        implements BeanFactoryPostProcessor,
                MergedBeanDefinitionPostProcessor,
                DisposableBean,
                ApplicationContextAware,
                ApplicationListener<ContextClosedEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(ClientCloser.class);

    /** How long an interrupted job may delay the exit. If it ends in time, the next holder need not await the TTL. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final List<FlomClient> clients = new CopyOnWriteArrayList<>();
    private volatile @Nullable RunningJobs jobs;
    private volatile @Nullable ApplicationContext context;
    private volatile boolean isShuttingDown;

    private record Closing(CompletableFuture<Void> endOfJobs, CompletableFuture<Void> closed) {}

    @Override
    public void setApplicationContext(ApplicationContext own) {
        context = own;
    }

    /**
     * Ends the waits for a server before Spring waits for the threads that make them. A child context does not count.
     */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            isShuttingDown = true;
            clients.forEach(JobLocks::beginShutdown);
        }
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {}

    /**
     * Removes the inferred destroy method of each client, so that Spring does not close the client before this bean
     * does.
     */
    @Override
    public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String name) {
        if (type == FlomClient.class) {
            definition.setDestroyMethodName("");
        }
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof FlomClient client) {
            clients.add(client);
            if (isShuttingDown) {
                JobLocks.beginShutdown(client);
            }
        } else if (bean instanceof RunningJobs running) {
            jobs = running;
        }
        return bean;
    }

    /** Closes every client, even if a loss listener of one of them throws. */
    @Override
    public void destroy() {
        RunningJobs running = jobs;
        if (running != null) {
            running.awaitLateJobs();
        }
        Duration timeout = running == null ? Duration.ZERO : running.shutdownTimeout();
        long startNanos = System.nanoTime();
        List<Closing> closing = new ArrayList<>();
        for (FlomClient client : clients) {
            CompletableFuture<Void> endOfJobs =
                    running == null ? CompletableFuture.completedFuture(null) : running.endOfHolders(client);
            Duration left = timeout.minusNanos(System.nanoTime() - startNanos);
            try {
                closing.add(new Closing(endOfJobs, JobLocks.closeAfter(client, endOfJobs, left)));
            } catch (RuntimeException e) {
                LOG.warn("A listener failed while its client was closing", e);
            }
        }
        CompletableFuture.allOf(closing.stream().map(Closing::closed).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        // A job that has ended in time is closing its client, which limits its own wait for a server.
        closing.stream().filter(one -> one.endOfJobs.isDone()).forEach(one -> one.closed.join());
        if (!closing.stream().allMatch(one -> one.closed.isDone())) {
            LOG.warn(
                    "A job is still running after the shutdown timeout. The application's locks stay taken until the job ends, or until the lease expires after this process has exited");
        }
    }
}
