package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.FreePorts;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

@ExtendWith(OutputCaptureExtension.class)
class SchedulerCheckTest {
    private static final String WARNING = "The scheduler has one thread";
    private static final String LEAP_DAY = "0 0 0 29 2 *";

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, TaskSchedulingAutoConfiguration.class))
            .withConfiguration(Starter.configurations())
            .withPropertyValues("flom.client.server=127.0.0.1:" + FreePorts.one())
            .withUserConfiguration(Tasks.class);

    @EnableScheduling
    static class Tasks {
        @Scheduled(cron = "${report.cron:" + LEAP_DAY + "}")
        @Locked(value = "/report", oncePer = "${report.period:day}")
        public void report() {}

        @Async
        @Scheduled(cron = LEAP_DAY)
        @Locked(value = "/export", oncePer = "day")
        public void export() {}

        @Scheduled(cron = "${tick.cron:" + LEAP_DAY + "}")
        public void tick() {}
    }

    static class Separate {
        @Scheduled(cron = LEAP_DAY, scheduler = "separate")
        @Locked(value = "/backup", oncePer = "day")
        public void backup() {}
    }

    @Test
    void warnsWhenAJobSharesTheOnlyThreadWithAnUnlockedTask(CapturedOutput log) {
        runner.run(context -> assertThat(log.getAll())
                .containsOnlyOnce(WARNING)
                .contains("Tasks.tick]", "Tasks.report]", "at least 2 threads"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.task.scheduling.pool.size=2", "tick.cron=-", "report.cron=-", "report.period="})
    void saysNothingWhenNoTaskWouldStop(String property, CapturedOutput log) {
        assertNoWarning(runner.withPropertyValues(property), log);
    }

    @Test
    void saysNothingWhenTheApplicationConfiguresScheduling(CapturedOutput log) {
        assertNoWarning(runner.withBean(SchedulingConfigurer.class, () -> registrar -> {}), log);
    }

    @Test
    void saysNothingWhenTheJobHasItsOwnScheduler(CapturedOutput log) {
        assertNoWarning(
                runner.withPropertyValues("report.cron=-")
                        .withBean(ThreadPoolTaskScheduler.class)
                        .withBean(
                                "separate",
                                ScheduledExecutorService.class,
                                Executors::newSingleThreadScheduledExecutor,
                                bean -> bean.setDestroyMethodName("shutdownNow"))
                        .withBean(Separate.class),
                log);
    }

    private static void assertNoWarning(ApplicationContextRunner application, CapturedOutput log) {
        application.run(context -> assertThat(context).hasNotFailed());
        assertThat(log.getAll()).doesNotContain(WARNING);
    }
}
