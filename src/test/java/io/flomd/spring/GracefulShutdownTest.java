package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLostException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.server.TestServer;
import io.flomd.testing.MostlyWaits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;

/** Checks that a shutdown lets running jobs finish before it releases their locks. */
@MostlyWaits
@Tag("slow")
class GracefulShutdownTest {
    /**
     * Spring Boot waits for scheduled jobs either when it stops beans or when it destroys them. It does not wait for
     * jobs that have their own threads, such as virtual threads.
     */
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false"})
    void keepsLockWhileShutdownWaitsForRunningJob(boolean hasOwnThread, boolean awaitsTermination) throws Exception {
        Job job = new Job();
        try (TestServer server = new TestServer(Instance.LEASES);
                Instance other = new Instance(server.address().getPort(), Duration.ofSeconds(30))) {
            ApplicationContextRunner runner = new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            AopAutoConfiguration.class,
                            LifecycleAutoConfiguration.class,
                            TaskSchedulingAutoConfiguration.class))
                    .withConfiguration(Starter.configurations())
                    .withPropertyValues(
                            "flom.client.server=127.0.0.1:" + server.address().getPort(),
                            "spring.task.scheduling.shutdown.await-termination=" + awaitsTermination,
                            "spring.task.scheduling.shutdown.await-termination-period=30s")
                    .withBean(Job.class, () -> job);
            if (hasOwnThread) {
                runner = runner.withBean("taskScheduler", TaskScheduler.class, SimpleAsyncTaskScheduler::new);
            }
            ApplicationContextRunner application = runner;
            CompletableFuture<Void> end = CompletableFuture.runAsync(
                    () -> application.run(context -> job.awaitEvent("begins")), work -> new Thread(work).start());
            job.awaitEvent("the application closes");
            assertThat(other.client.tryAcquire(LockRequest.of("/job").waitingAtMost(Duration.ofMillis(500))))
                    .isEmpty();
            assertThat(end).isNotDone();
            job.mayEnd.countDown();
            assertThat(other.client.tryAcquire(LockRequest.of("/job").waitingAtMost(Duration.ofSeconds(10))))
                    .isPresent();
            end.get(Instance.LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        assertThat(job.events).containsExactly("begins", "the application closes", "ends and holds the lock");
    }

    /**
     * A bean with a locked method. The test calls the method on a plain thread, so no executor waits for it during the
     * shutdown.
     */
    static class Tasks {
        @Locked(value = "/task", waitFor = "1m")
        public boolean run(CountDownLatch started, CountDownLatch mayEnd) throws InterruptedException {
            started.countDown();
            mayEnd.await();
            return LockedScope.isHeld();
        }

        /** Ignores interrupts, as a blocking socket call does. */
        @Locked("/task")
        public Void runStubbornly(CountDownLatch started, CompletableFuture<Void> mayEnd) {
            started.countDown();
            return mayEnd.join();
        }
    }

    /**
     * Depending on {@code waitsBefore}, the job is already waiting for its lock when the shutdown begins, or requests
     * the lock while Spring destroys beans.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void applicationShutdownWaitsForJobThatGetsItsLockDuringShutdown(boolean waitsBefore) {
        CountDownLatch started = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        CompletableFuture<Void> destroying = new CompletableFuture<>();
        DisposableBean pool = () -> {
            destroying.complete(null);
            started.await();
        };
        try (TestServer server = new TestServer(Instance.LEASES);
                Instance other = new Instance(server.address().getPort(), Duration.ofSeconds(30))) {
            new ApplicationContextRunner()
                    .withConfiguration(Starter.configurations())
                    .withPropertyValues(
                            "flom.client.server=127.0.0.1:" + server.address().getPort())
                    .withBean(Tasks.class)
                    .withBean(DisposableBean.class, () -> pool)
                    .run(context -> {
                        Tasks tasks = context.getBean(Tasks.class);
                        HeldLock blocker = other.client.acquire(LockRequest.of("/task"));
                        CompletableFuture<Boolean> job = other.begin(() -> {
                            if (!waitsBefore) {
                                destroying.join();
                            }
                            return tasks.run(started, mayEnd);
                        });
                        await().atMost(Instance.LIMIT).until(() -> !waitsBefore || hasWaiter(server));
                        Thread closer = new Thread(context::close);
                        closer.start();
                        await().atMost(Instance.LIMIT)
                                .until(() -> hasWaiter(server) && closer.getState() != Thread.State.RUNNABLE);
                        blocker.release();
                        started.await();
                        await().atMost(Instance.LIMIT)
                                .until(() -> job.isDone() || closer.getState() == Thread.State.TIMED_WAITING);
                        assertThat(destroying.isDone()).isEqualTo(!waitsBefore);
                        mayEnd.countDown();
                        assertThat(job.join()).isTrue();
                        closer.join();
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void releasesLockOfJobThatOutlastsTheTimeoutOnlyWhenItEnds(boolean isStubborn) {
        CountDownLatch started = new CountDownLatch(1);
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        LockRequest request = LockRequest.of("/task");
        try (TestServer server = new TestServer(Instance.LEASES);
                Instance other = new Instance(server.address().getPort(), Duration.ofSeconds(30))) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(LifecycleAutoConfiguration.class))
                    .withConfiguration(Starter.configurations())
                    .withPropertyValues(
                            "flom.client.server=127.0.0.1:" + server.address().getPort(),
                            "flom.client.lease=" + (isStubborn ? "6s" : "1h"),
                            "spring.lifecycle.timeout-per-shutdown-phase=10ms")
                    .withBean(Tasks.class)
                    .run(context -> {
                        Tasks tasks = context.getBean(Tasks.class);
                        CompletableFuture<Object> job = other.begin(() -> isStubborn
                                ? tasks.runStubbornly(started, mayEnd)
                                : tasks.run(started, new CountDownLatch(1)));
                        started.await();
                        context.close();
                        if (isStubborn) {
                            assertThat(other.client.tryAcquire(request.waitingAtMost(Duration.ofSeconds(6))))
                                    .as("the lock, for longer than the TTL")
                                    .isEmpty();
                            mayEnd.complete(null);
                        }
                        assertThat(job)
                                .failsWithin(Instance.LIMIT)
                                .withThrowableThat()
                                .withCauseInstanceOf(isStubborn ? LockLostException.class : InterruptedException.class);
                        assertThat(other.client.tryAcquire(request.waitingAtMost(Instance.LIMIT)))
                                .isPresent();
                    });
        }
    }

    private static boolean hasWaiter(TestServer server) {
        return server.view().resources().stream()
                .anyMatch(resource -> !resource.waiters().isEmpty());
    }

    @Test
    void lastShutdownPhaseCancelsBothWaitingAndNewLockRequests() throws Exception {
        RunningJobs jobs = new RunningJobs(() -> Instance.LIMIT, () -> false);
        LockRequest request = LockRequest.of("/task");
        try (TestServer server = new TestServer(Instance.LEASES);
                Instance one = new Instance(server.address().getPort(), Duration.ofSeconds(30))) {
            ObservedClient client = new ObservedClient(one.client, LockObservations.NONE, jobs);
            HeldLock blocker = one.client.acquire(request);
            CompletableFuture<ObservedLock> waiter = one.begin(() -> client.acquire(request));
            await().atMost(Instance.LIMIT).until(() -> hasWaiter(server));
            jobs.awaitLateJobs();
            blocker.release();
            assertThatExceptionOfType(CancellationException.class).isThrownBy(waiter::join);
            assertThatExceptionOfType(CancellationException.class).isThrownBy(() -> client.acquire(request));
            assertThat(one.client.tryAcquire(request.waitingAtMost(Instance.LIMIT)))
                    .isPresent();
        }
    }

    @Test
    void closesUserDefinedClientAfterOtherBeans() {
        Worker worker = new Worker();
        try (TestServer server = new TestServer(Instance.LEASES)) {
            ClientSettings settings = ClientSettings.builder(
                            new ServerAddress.Tcp("127.0.0.1", server.address().getPort()))
                    .lease(Duration.ofSeconds(30))
                    .build();
            new ApplicationContextRunner()
                    .withConfiguration(Starter.configurations())
                    .withBean(Worker.class, () -> worker)
                    .withBean(FlomClient.class, () -> new FlomClient(settings))
                    .run(context ->
                            worker.lock = context.getBean(FlomClient.class).acquire(LockRequest.of("/work")));
        }
        assertThat(worker.hadLockAtEnd).isTrue();
        assertThat(worker.lock.isHeld()).isFalse();
    }

    @Test
    void closesAllClientsEvenIfALockLossListenerThrows() throws Exception {
        ClientCloser closer = new ClientCloser();
        try (TestServer server = new TestServer(Instance.LEASES);
                Instance first = new Instance(server.address().getPort(), Duration.ofSeconds(30));
                Instance second = new Instance(server.address().getPort(), Duration.ofSeconds(30))) {
            closer.postProcessAfterInitialization(first.client, "first");
            closer.postProcessAfterInitialization(second.client, "second");
            first.client.acquire(LockRequest.of("/first")).onLost(loss -> {
                throw new IllegalStateException("a listener that fails");
            });
            HeldLock lock = second.client.acquire(LockRequest.of("/second"));
            closer.destroy();
            assertThat(lock.isHeld()).isFalse();
        }
    }

    /** A bean that needs its lock until it is destroyed, like an executor that waits for its tasks. */
    private static final class Worker implements DisposableBean {
        HeldLock lock;
        boolean hadLockAtEnd;

        @Override
        public void destroy() {
            hadLockAtEnd = lock.isHeld();
        }
    }

    /** A scheduled job that starts with the application. */
    @EnableScheduling
    static class Job {
        final CountDownLatch mayEnd = new CountDownLatch(1);
        final List<String> events = new CopyOnWriteArrayList<>();

        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.HOURS)
        @Locked("/job")
        public void run() throws InterruptedException {
            events.add("begins");
            mayEnd.await();
            events.add(LockedScope.isHeld() ? "ends and holds the lock" : "ends and has lost the lock");
        }

        @EventListener(ContextClosedEvent.class)
        void onClose() {
            events.add("the application closes");
        }

        void awaitEvent(String event) {
            await().atMost(Instance.LIMIT).until(() -> events.contains(event));
        }
    }
}
