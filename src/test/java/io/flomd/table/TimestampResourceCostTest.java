package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionId;
import io.flomd.table.timestamp.TableZone;
import io.flomd.table.timestamp.TimestampFormat;
import io.flomd.testing.SessionCommands;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the cost of a timestamp request by counting the format parts that are processed and the timestamps that are
 * formatted as text.
 */
class TimestampResourceCostTest {
    /**
     * The maximum number of timestamps that one request may format: the value that it issues, a possible next value,
     * and a few candidates whose fingerprint is new but whose text was already issued.
     */
    private static final int MAX_TEXTS = 5;

    private static final SessionId A = new SessionId(0, 1);
    private static final long SECOND = 1_000_000;
    private static final long HOUR = 3600 * SECOND;

    private final LockTable table = new LockTable(LockLimits.INITIAL, zone("A", "A"), 1);
    private final SessionCommands commands = new SessionCommands();

    /**
     * Each of these formats either prints the same text for nearly all times that the table examines, or soon repeats
     * an earlier text.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "%%H%C",
                "%%H%I%C",
                "%%H%G",
                "%%H%p%Z",
                "%H",
                "%H%a",
                "%I%p%C%Z",
                "%%S%M",
                "%M",
                "%S%C",
                "%%M%a%Z%z",
                "%%H%B%A%U"
            })
    void requestStaysCheapWhenTimestampFormatKeepsProducingTheSameText(String start) {
        String format = start + "%C".repeat(TimestampFormat.MAX_CODES - start.length() / 2);
        ResourceName name = ResourceName.of("_t_" + format + "[1000]");
        table.apply(SessionCommands.open(A, 0));
        int before = 0;
        // Run for 40 hours, so that the test covers more than a day and includes the change of the zone's UTC offset.
        for (long now = 0; now < 40 * HOUR; now += 1800 * SECOND) {
            AcquireRequest request = new AcquireRequest(name, LockMode.EX, 0, false, true, 0);
            table.apply(commands.acquire(A, now, request));
            int texts = ((TimestampResource) table.resources.get(name)).formatCount;
            assertThat(texts - before).as("texts for the request at %d", now).isLessThanOrEqualTo(MAX_TEXTS);
            before = texts;
        }
        assertThat(before).isPositive();
    }

    @Test
    void findsUnusedTimestampInFewAttemptsAfterTimeZoneChange() {
        ResourceName name = ResourceName.of("_t_%M[1000]");
        table.apply(SessionCommands.open(A, 0));
        AcquireRequest request = new AcquireRequest(name, LockMode.EX, 0, false, true, 0);
        for (int minute = 0; minute < 59; minute++) {
            table.apply(commands.acquire(A, 60 * minute * SECOND, request));
        }
        table.apply(new LockCommand.Configure(1, 0, LockLimits.INITIAL, zone("B", "C")));
        TimestampResource resource = (TimestampResource) table.resources.get(name);
        int before = resource.formatCount;
        // This is the last of the sixty possible values.
        assertThat(table.apply(commands.acquire(A, 60 * 59 * SECOND, request)))
                .singleElement()
                .isInstanceOf(LockEffect.Granted.class);
        assertThat(resource.formatCount - before).isLessThanOrEqualTo(MAX_TEXTS);
        assertThat(table.apply(commands.acquire(A, 60 * 60 * SECOND, request)))
                .singleElement()
                .hasFieldOrPropertyWithValue("refusal", Refusal.IMPOSSIBLE);
    }

    /** Returns a time zone in which clocks go back 30 hours after the epoch. */
    private static TableZone zone(String before, String after) {
        return new TableZone(
                before + after,
                List.of(
                        new TableZone.Period(Long.MIN_VALUE, 7200, before),
                        new TableZone.Period(30 * 3600, 3600, after)));
    }
}
