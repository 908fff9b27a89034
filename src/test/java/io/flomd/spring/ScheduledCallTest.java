package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.JobFailedException;
import io.flomd.client.LockLostException;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.resource.ResourceName;
import io.flomd.server.TestServer;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.JobPause;
import io.flomd.table.model.JobRun;
import io.flomd.table.model.JobRun.Outcome;
import io.flomd.table.model.LockCommand;
import io.flomd.testing.ServerPlace;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.implementation.FixedValue;
import net.bytebuddy.matcher.ElementMatchers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionTemplate;

@ExtendWith(OutputCaptureExtension.class)
class ScheduledCallTest {
    /** A zone in which it is about noon, so that no test crosses midnight. */
    private final ZoneOffset zone =
            ZoneOffset.ofHours(12 - LocalTime.now(ZoneOffset.UTC).getHour());

    private final TestServer server = new TestServer(Instance.LEASES);
    private final AtomicInteger runs = new AtomicInteger();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class))
            .withConfiguration(Starter.configurations())
            .withPropertyValues(
                    "flom.client.server=127.0.0.1:" + server.address().getPort(),
                    "zone=" + ZoneId.ofOffset("GMT", zone))
            .withBean(Reports.class);

    static class Reports {
        @Scheduled(cron = "-", zone = "${zone}")
        @Locked(value = "/report", oncePer = "day", retries = 1, overdueAfter = "84h")
        public Integer write(Supplier<Integer> work) {
            return work.get();
        }
    }

    static class Imports {
        @Locked(value = "/report", oncePer = "hour")
        public Object load(Callable<Object> work) throws Exception {
            return work.call();
        }
    }

    static class Waiting {
        @Locked(value = "/report", oncePer = "hour", waitFor = "100ms")
        public void fails() {}

        @Locked(value = "/report", oncePer = "hour", waitFor = "100ms", onBusy = Locked.OnBusy.SKIP)
        public void skips() {}

        @Locked("/report")
        public void around(Runnable work) {
            work.run();
        }
    }

    static class Yearly {
        @Scheduled(cron = "${cron}", zone = "Asia/Tokyo")
        @Locked(value = "/report", oncePer = Locked.SCHEDULE)
        public Integer write(Supplier<Integer> work) {
            return work.get();
        }
    }

    static class Kept {
        @Locked(value = "/report", oncePer = "day", keepFor = "1h")
        public void write() {}
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private JobHistory job() {
        return server.engine.query(table -> table.jobs().find(ResourceName.of("/report"), 0));
    }

    @Test
    void scheduleOfTheMethodGivesItsPeriodsAndAPauseSkipsIt() {
        runner.withBean(Yearly.class).withPropertyValues("cron=0 0 3 L FEB ?").run(context -> {
            Yearly yearly = context.getBean(Yearly.class);
            pauseUntil(Long.MAX_VALUE / 1_000);
            assertThat(yearly.write(runs::incrementAndGet)).isNull();
            pauseUntil(0);
            assertThat(yearly.write(runs::incrementAndGet)).isOne();
            assertThat(yearly.write(runs::incrementAndGet)).isNull();
            assertThat(job().runs().get(0).id().toString()).matches("....-02-2[89]T03:00");
            assertThat(Instant.ofEpochMilli(job().dueMillis(0)).toString()).matches("....-02-2[78]T19:00:00Z");
        });
    }

    private void pauseUntil(long millis) {
        JobPause pause = new JobPause(ResourceName.of("/report"), millis, "disks");
        server.engine.submit(now -> new LockCommand.PauseJobs(pause, now, 1));
    }

    @Test
    void scheduleThatIsTurnedOffLeavesAnOrdinaryLock() {
        runner.withBean(Yearly.class).withPropertyValues("cron=-").run(context -> {
            context.getBean(Yearly.class).write(runs::incrementAndGet);
            assertThat(context.getBean(Yearly.class).write(runs::incrementAndGet))
                    .isEqualTo(2);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "*/10 * * * * *, at most once a minute",
        "'', needs exactly one @Scheduled(cron)",
        "0 0 3 30 2 *, never due"
    })
    void refusesAScheduleThatGivesNoPeriods(String cron, String why) {
        runner.withBean(Yearly.class)
                .withPropertyValues("cron=" + cron)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(why));
    }

    @Test
    void otherCallsSkipWhileTheMethodRunsAndAfterItsSuccess() {
        runner.run(context -> {
            Reports reports = context.getBean(Reports.class);
            reports.write(() -> {
                assertThat(CompletableFuture.supplyAsync(() -> reports.write(runs::incrementAndGet))
                                .join())
                        .isNull();
                return runs.incrementAndGet();
            });
            assertThat(reports.write(runs::incrementAndGet)).isNull();
        });
        assertThat(runs).hasValue(1);
        assertThat(job().runs().get(0).id()).hasToString(LocalDate.now(zone).toString());
        assertThat(job().calls().overdueMillis()).isEqualTo(Duration.ofHours(84).toMillis());
    }

    @Test
    void dueRunQueuesBehindAPlainHolder() {
        runner.run(context -> {
            HeldLock manual = context.getBean(FlomClient.class).acquire(LockRequest.ofText("/report/42"));
            CompletableFuture<Integer> call = CompletableFuture.supplyAsync(
                    () -> context.getBean(Reports.class).write(runs::incrementAndGet));
            await().atMost(Instance.LIMIT)
                    .until(() -> server.engine.query(table -> table.isAwaited(ResourceName.of("/report"))));
            manual.release();
            assertThat(call).succeedsWithin(Instance.LIMIT).isEqualTo(1);
        });
    }

    @Test
    void dueRunFailsAfterItsWaitUnlessTheMethodAsksToSkip(CapturedOutput log) {
        runner.withBean(Waiting.class).run(context -> {
            context.getBean(FlomClient.class).acquire(LockRequest.ofText("/report"));
            assertThatThrownBy(context.getBean(Waiting.class)::fails)
                    .isInstanceOf(LockNotAcquiredException.class)
                    .hasMessageContaining("is still due");
            context.getBean(Waiting.class).skips();
        });
        assertThat(log.getAll()).containsPattern("WARN.*Skipped, because onBusy is SKIP.*is still due");
        assertThat(job().runs()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"flom.client.registry=default, true", "flom.client.lease=30s, false"})
    void jobHasALongLeaseUnlessTheApplicationStatesOne(String property, boolean isLong) {
        runner.withPropertyValues(property).run(context -> {
            FlomClient client = context.getBean(FlomClient.class);
            int seconds = context.getBean(Reports.class)
                    .write(() -> (int) client.leaseLeft().orElseThrow().toSeconds());
            assertThat(seconds > 30).as("%d seconds are left", seconds).isEqualTo(isLong);
        });
    }

    @Test
    void jobRunsUnderTheLockThatItsCallerHolds() {
        runner.withBean(Waiting.class)
                .run(context -> context.getBean(Waiting.class)
                        .around(() -> context.getBean(Reports.class).write(runs::incrementAndGet)));
        assertThat(job().runs()).extracting(JobRun::outcome).containsExactly(Outcome.SUCCEEDED);
    }

    @Test
    void methodThatFinishesDuringAShutdownSucceeds() {
        runner.run(context -> {
            RunningJobs jobs = context.getBean(RunningJobs.class);
            Thread shutdown = new Thread(context::close);
            context.getBean(Reports.class).write(() -> {
                shutdown.start();
                await().atMost(Instance.LIMIT).until(() -> !jobs.isRunning());
                return runs.incrementAndGet();
            });
            shutdown.join();
        });
        assertThat(job().runs()).extracting(JobRun::outcome).containsExactly(Outcome.SUCCEEDED);
    }

    @Test
    void methodThatReturnsAfterAnInterruptFails(CapturedOutput log) {
        runner.run(context -> {
            context.getBean(Reports.class).write(() -> {
                Thread.currentThread().interrupt();
                return 61;
            });
            assertThat(Thread.interrupted()).isTrue();
        });
        assertThat(job().runs()).extracting(JobRun::outcome).containsExactly(Outcome.FAILED);
        assertThat(log.getAll()).contains("was interrupted, so it is no success");
    }

    /** The method ends while Spring destroys beans, which is when the scheduler interrupts its tasks. */
    @ParameterizedTest
    @CsvSource({"false, FAILED", "true, SUCCEEDED"})
    void methodThatOutlastsTheShutdownTimeoutFailsUnlessItsSchedulerWaits(boolean waits, Outcome outcome) {
        CompletableFuture<Integer> destroying = new CompletableFuture<>();
        CompletableFuture<Integer> ended = new CompletableFuture<>();
        DisposableBean slow = () -> {
            destroying.complete(0);
            ended.join();
        };
        runner.withConfiguration(AutoConfigurations.of(LifecycleAutoConfiguration.class))
                .withPropertyValues(
                        "spring.lifecycle.timeout-per-shutdown-phase=100ms",
                        "spring.task.scheduling.shutdown.await-termination=" + waits)
                .withBean(DisposableBean.class, () -> slow)
                .run(context -> {
                    Thread shutdown = new Thread(context::close);
                    try {
                        context.getBean(Reports.class).write(() -> {
                            shutdown.start();
                            return destroying.join();
                        });
                    } finally {
                        ended.complete(0);
                    }
                    shutdown.join();
                });
        assertThat(job().runs()).extracting(JobRun::outcome).containsExactly(outcome);
    }

    /** The classes stand in for those of Kotlin, whose presence would change how Spring treats every other test. */
    @ParameterizedTest
    @CsvSource({
        "kotlin.Result$Failure, Failure(java.io.IOException), FAILED",
        "kotlin.Result, Failure(java.io.IOException), FAILED",
        "kotlin.Result, Success(1), SUCCEEDED",
        "shop.Result, Failure(java.io.IOException), SUCCEEDED"
    })
    void failureInAResultOfKotlinIsAFailure(String type, String text, Outcome outcome) {
        runner.withBean(Imports.class)
                .run(context -> context.getBean(Imports.class)
                        .load(() -> new ByteBuddy()
                                .subclass(Object.class)
                                .name(type)
                                .method(ElementMatchers.isToString())
                                .intercept(FixedValue.value(text))
                                .make()
                                .load(getClass().getClassLoader())
                                .getLoaded()
                                .getConstructor()
                                .newInstance()));
        assertThat(job().runs()).extracting(JobRun::outcome).containsExactly(outcome);
    }

    @Test
    void shutdownWaitsForTheOutcomeToBeStoredAndTheLogSaysSo(CapturedOutput log) {
        String notice = "The job '/report' has ended, and waits for a server";
        try (ServerPlace place = new ServerPlace(server.address().getPort())) {
            runner.withPropertyValues("flom.client.server=127.0.0.1:" + place.port())
                    .run(context -> {
                        RunningJobs jobs = context.getBean(RunningJobs.class);
                        Thread job =
                                new Thread(() -> context.getBean(Reports.class).write(() -> {
                                    place.end();
                                    return 0;
                                }));
                        job.start();
                        await().atMost(Instance.LIMIT).until(() -> log.getAll().contains(notice));
                        Thread shutdown = new Thread(context::close);
                        shutdown.start();
                        await().atMost(Instance.LIMIT).until(() -> !jobs.isRunning());
                        place.begin(server.address().getPort());
                        shutdown.join();
                        job.join();
                    });
        }
        assertThat(log.getAll()).containsOnlyOnce(notice);
        assertThat(job().runs()).extracting(JobRun::outcome).containsExactly(Outcome.SUCCEEDED);
    }

    @Test
    void exceptionAndLossUseUpAttempts() {
        runner.run(context -> {
            Reports reports = context.getBean(Reports.class);
            assertThatThrownBy(() -> reports.write(() -> {
                        throw new IllegalStateException("no data");
                    }))
                    .hasMessage("no data");
            await().atMost(Instance.LIMIT)
                    .until(() -> server.view().resources().stream()
                            .allMatch(lock -> lock.holders().isEmpty()));
            assertThatThrownBy(() -> reports.write(() -> {
                        Instance.revokeAll(server);
                        while (LockedScope.isHeld()) {
                            LockSupport.parkNanos(1_000_000);
                        }
                        return 0;
                    }))
                    .isInstanceOf(LockLostException.class);
            assertThatThrownBy(() -> reports.write(runs::incrementAndGet)).isInstanceOf(JobFailedException.class);
        });
        assertThat(job().runs()).extracting(JobRun::outcome).containsExactly(Outcome.LOST, Outcome.FAILED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callersTransactionDecidesTheOutcome(boolean commits) {
        TransactionTemplate transactions =
                new TransactionTemplate(new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
        runner.run(context -> transactions.executeWithoutResult(transaction -> {
            context.getBean(Reports.class).write(runs::incrementAndGet);
            assertThat(job().running()).isNotNull();
            if (!commits) {
                transaction.setRollbackOnly();
            }
        }));
        assertThat(job().runs())
                .extracting(JobRun::outcome)
                .containsExactly(commits ? Outcome.SUCCEEDED : Outcome.FAILED);
    }

    @Test
    void keepTimeIsRefusedAtStartup() {
        runner.withBean(Kept.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("cannot have a keep time"));
    }
}
