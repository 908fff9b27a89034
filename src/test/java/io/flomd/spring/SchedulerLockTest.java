package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestServer;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.testing.MostlyWaits;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Checks that an application with {@code shedlock-spring} needs no configuration other than the starter. */
@MostlyWaits
class SchedulerLockTest {
    @Test
    void scheduledJobRunsInOnlyOneOfTwoApplications() {
        Job job = new Job();
        try (TestServer server = new TestServer(Instance.LEASES)) {
            ApplicationContextRunner application = new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(AopAutoConfiguration.class, TaskSchedulingAutoConfiguration.class))
                    .withConfiguration(Starter.configurations())
                    .withPropertyValues(
                            "flom.client.server=127.0.0.1:" + server.address().getPort())
                    .withBean(Job.class, () -> job);
            application.run(one -> application.run(other -> await().atMost(Instance.LIMIT)
                    .until(() -> applicationsThatAsked(server).size() == 2 && job.runs.get() > 0)));
        }
        assertThat(job.runs).hasValue(1);
    }

    private static Set<LeaseKey> applicationsThatAsked(TestServer server) {
        return server.applied.stream()
                .filter(LeaseCommand.Acquire.class::isInstance)
                .map(command -> ((LeaseCommand) command).key())
                .collect(Collectors.toSet());
    }

    /** A job that is scheduled every 20 milliseconds. */
    @EnableScheduling
    @EnableSchedulerLock(defaultLockAtMostFor = "2h")
    static class Job {
        final AtomicInteger runs = new AtomicInteger();

        @Scheduled(fixedDelay = 20)
        @SchedulerLock(name = "report", lockAtLeastFor = "1h")
        public void run() {
            runs.incrementAndGet();
        }
    }
}
