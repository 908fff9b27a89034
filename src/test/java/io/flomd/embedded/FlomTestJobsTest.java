package io.flomd.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.client.FlomClient;
import io.flomd.client.JobFailedException;
import io.flomd.client.LockRequest;
import io.flomd.client.OncePer;
import io.flomd.spring.FlomClientAutoConfiguration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** The tests share one cached context, as those of an application do. */
@SpringJUnitConfig(FlomTestJobsTest.Application.class)
class FlomTestJobsTest {
    private static final LockRequest REPORT = LockRequest.ofText("/report");
    private static final LockRequest INVOICE = LockRequest.ofText("/invoice");

    /** It is about noon in this zone, so no test crosses midnight. */
    private final OncePer daily = OncePer.period("day")
            .inZone(ZoneOffset.ofHours(12 - LocalTime.now(ZoneOffset.UTC).getHour()));

    @ImportAutoConfiguration({FlomClientAutoConfiguration.class, EmbeddedServerAutoConfiguration.class})
    static class Application {}

    @Autowired
    private FlomClient client;

    @Autowired
    private FlomTestJobs jobs;

    @RepeatedTest(2)
    void eachTestStartsWithoutRecords() throws Exception {
        assertThat(client.runOnce(REPORT, daily, lock -> {})).isTrue();
        assertThat(client.runOnce(INVOICE, OncePer.runId("42"), lock -> {})).isTrue();
        assertThat(client.runOnce(REPORT, daily, lock -> {})).isFalse();
    }

    @Test
    void nextPeriodMakesAFailedJobDueAndKeepsRunIds() throws Exception {
        client.runOnce(INVOICE, OncePer.runId("42"), lock -> {});
        assertThatThrownBy(() -> client.runOnce(REPORT, daily, lock -> jobs.beginNextPeriod()))
                .hasMessageContaining("the job '/report' is still running");
        assertThatThrownBy(() -> client.runOnce(REPORT, daily, lock -> {})).isInstanceOf(JobFailedException.class);
        jobs.beginNextPeriod();
        assertThat(client.runOnce(REPORT, daily, lock -> {})).isTrue();
        assertThat(client.runOnce(INVOICE, OncePer.runId("42"), lock -> {})).isFalse();
    }
}
