package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.embedded.EmbeddedServerAutoConfiguration;
import io.flomd.testing.FreePorts;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.task.ThreadPoolTaskSchedulerCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

class JobRouterTest {
    private final CompletableFuture<String> threadOfJob = new CompletableFuture<>();
    private final AtomicInteger ticks = new AtomicInteger();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, TaskSchedulingAutoConfiguration.class))
            .withConfiguration(Starter.configurations())
            .withUserConfiguration(Scheduling.class)
            .withBean(Tasks.class, () -> new Tasks(threadOfJob, ticks));
    private final ApplicationContextRunner withServer =
            runner.withConfiguration(AutoConfigurations.of(EmbeddedServerAutoConfiguration.class));

    @EnableScheduling
    static class Scheduling {}

    interface Work {
        void report();

        void tick();
    }

    static class Tasks implements Work {
        private final CompletableFuture<String> threadOfJob;
        private final AtomicInteger ticks;

        Tasks(CompletableFuture<String> threadOfJob, AtomicInteger ticks) {
            this.threadOfJob = threadOfJob;
            this.ticks = ticks;
        }

        @Override
        @Scheduled(fixedDelay = 3_600_000)
        @Locked(value = "/report", oncePer = "month")
        public void report() {
            threadOfJob.complete(Thread.currentThread().getName());
            throw new IllegalStateException("no data");
        }

        @Override
        @Scheduled(initialDelay = 200, fixedDelay = 10)
        public void tick() {
            ticks.incrementAndGet();
        }
    }

    /** Before Java 21, Spring Boot ignores the property. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void taskWithoutALockRunsWhileAJobWaitsForAServer(boolean isVirtual) {
        runner.withPropertyValues(
                        "flom.client.server=127.0.0.1:" + FreePorts.one(),
                        "spring.lifecycle.timeout-per-shutdown-phase=100ms",
                        "spring.threads.virtual.enabled=" + isVirtual)
                .withConfiguration(AutoConfigurations.of(LifecycleAutoConfiguration.class))
                .run(context -> {
                    await().atMost(Instance.LIMIT).until(() -> ticks.get() > 10);
                    assertThat(threadOfJob).isNotDone();
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void schedulerOfJobsHasTheSettingsOfTheUsualOneAndEndsWithIt(boolean proxiesClasses) {
        CompletableFuture<Throwable> handled = new CompletableFuture<>();
        withServer
                .withPropertyValues("spring.aop.proxy-target-class=" + proxiesClasses)
                .withBean(
                        ThreadPoolTaskSchedulerCustomizer.class,
                        () -> scheduler -> scheduler.setErrorHandler(handled::complete))
                .run(context -> {
                    assertThat(handled)
                            .succeedsWithin(Instance.LIMIT)
                            .asString()
                            .contains("no data");
                    assertThat(threadOfJob).isCompletedWithValue("scheduling-job-1");
                    assertThat(context.getBean(TaskScheduler.class)).isSameAs(context.getBean("taskScheduler"));
                    ThreadPoolTaskScheduler ofJobs = context.getBean("flomJobScheduler", ThreadPoolTaskScheduler.class);
                    context.close();
                    assertThat(ofJobs.getScheduledExecutor().isShutdown()).isTrue();
                });
    }

    @Test
    void applicationThatDefinesASchedulerKeepsItsJobsOnIt() {
        withServer
                .withBean("own", ThreadPoolTaskScheduler.class)
                .run(context ->
                        assertThat(threadOfJob).succeedsWithin(Instance.LIMIT).isEqualTo("own-1"));
    }
}
