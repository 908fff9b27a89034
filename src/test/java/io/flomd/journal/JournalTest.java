package io.flomd.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.EngineClock;
import io.flomd.journal.StatsAggregator.WaitTimeHistogram;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.timestamp.TableZone;
import java.util.List;
import org.junit.jupiter.api.Test;

class JournalTest {
    private static final int KEPT = 1_000;

    private final LockTable table = new LockTable(LockLimits.INITIAL, TableZone.UTC, 1);
    private final EffectRingBuffer tape = new EffectRingBuffer();
    private long nowMicros = 1_000_000;
    private final EngineClock clock = () -> nowMicros;
    private final Journal journal = new Journal(tape, clock, table::counts, KEPT, 0, limit -> {});
    private long sessions;

    private void apply(LockCommand command) {
        tape.onApplied(command, table.apply(command));
    }

    /**
     * Acquires and releases a lock. Each call causes a grant and a release event, and the first call also creates the
     * resource.
     */
    private void lock(String name) {
        SessionId id = new SessionId(0, ++sessions);
        apply(new LockCommand.OpenSession(id, nowMicros, new SessionInfo("tcp", "192.0.2.1:" + sessions, null, 0)));
        AcquireRequest request = new AcquireRequest(ResourceName.of(name), LockMode.EX, 0, true, true, 0);
        apply(new LockCommand.Acquire(id, 1, nowMicros, request));
        apply(new LockCommand.CloseSession(id, 2, nowMicros));
    }

    @Test
    void recordsEventsWithSequenceNumberAndClient() {
        lock("a");
        journal.read();
        List<JournalEvent> events = journal.eventsFrom(0, 10);
        assertThat(events).extracting(JournalEvent::id).containsExactly(0L, 1L, 2L);
        JournalEvent.OfTable granted = (JournalEvent.OfTable) events.get(1);
        assertThat(granted.effect()).isInstanceOf(LockEffect.Granted.class);
        assertThat(granted.client())
                .isNotNull()
                .extracting(SessionInfo::peerAddress)
                .isEqualTo("192.0.2.1:1");
        assertThat(journal.eventsFrom(2, 10)).hasSize(1);
        assertThat(journal.nextEventId()).isEqualTo(3);
    }

    @Test
    void dropsOldestEventsWhenJournalIsFull() {
        while (journal.nextEventId() < KEPT) {
            lock("a");
            journal.read();
        }
        assertThat(journal.eventsFrom(0, Integer.MAX_VALUE)).hasSizeLessThanOrEqualTo(KEPT);
        lock("a");
        journal.read();
        assertThat(journal.eventsFrom(0, Integer.MAX_VALUE)).hasSize(KEPT);
        assertThat(journal.eventsFrom(0, 1).get(0).id()).isEqualTo(journal.nextEventId() - KEPT);
    }

    @Test
    void leavesGapInEventIdsWhenRingBufferOverflows() {
        long commands = 0;
        while (commands <= EffectRingBuffer.CAPACITY) {
            lock("a");
            commands += 3;
        }
        journal.read();
        assertThat(journal.eventsFrom(0, 1).get(0).id()).isGreaterThan(EffectRingBuffer.CAPACITY / 4L);
        assertThat(journal.history(ResourceName.of("a")).completeSinceMicros()).isEqualTo(nowMicros);
    }

    @Test
    void marksHistoryAsIncompleteWhenEventsAreDropped() {
        lock("old");
        journal.read();
        assertThat(journal.history(ResourceName.of("old")).completeSinceMicros())
                .isEqualTo(1_000_000);
        nowMicros += 5_000_000;
        for (int i = 0; i < KEPT; i++) {
            lock("r" + i);
            journal.read();
        }
        History forgotten = journal.history(ResourceName.of("old"));
        assertThat(forgotten.events()).isEmpty();
        assertThat(forgotten.completeSinceMicros()).isGreaterThanOrEqualTo(1_000_000);
        History latest = journal.history(ResourceName.of("r" + (KEPT - 1)));
        assertThat(latest.events()).hasSize(3);
        assertThat(((JournalEvent.OfTable) latest.events().get(0)).effect()).isInstanceOf(LockEffect.Released.class);
    }

    @Test
    void dropsOldestEventsWhenHistoryOfResourceIsFull() {
        for (int i = 0; i < ResourceHistories.MAX_PER_RESOURCE; i++) {
            nowMicros++;
            lock("busy");
            journal.read();
        }
        History history = journal.history(ResourceName.of("busy"));
        assertThat(history.events()).hasSize(ResourceHistories.MAX_PER_RESOURCE);
        assertThat(history.completeSinceMicros())
                .isEqualTo(history.events().get(history.events().size() - 1).atMicros());
    }

    @Test
    void keepsRateStatisticsForOneHour() {
        for (int i = 0; i < 50; i++) {
            lock("a");
        }
        journal.read();
        assertThat(journal.latestStats()).isNull();
        nowMicros += 2_000_000;
        journal.read();
        assertThat(journal.latestStats()).isNotNull();
        assertThat(journal.latestStats().grantsPerSecond()).isEqualTo(25);
        assertThat(journal.latestStats().waitMillisP50()).isNaN();
        assertThat(journal.statsOfLastHour()).isEmpty();
        nowMicros += 5_000_000;
        journal.read();
        assertThat(journal.statsOfLastHour()).hasSize(1);
        for (int i = 0; i < StatsAggregator.STEPS; i++) {
            nowMicros += 5_000_000;
            journal.read();
        }
        assertThat(journal.statsOfLastHour()).hasSize(StatsAggregator.STEPS);
    }

    @Test
    void estimatesWaitTimePercentilesWithinAbout25Percent() {
        for (long micros : new long[] {0, 1, 3, 4, 5, 7, 8, 1_000, 123_456, 987_654_321, Long.MAX_VALUE / 4}) {
            WaitTimeHistogram times = new WaitTimeHistogram();
            times.add(micros);
            assertThat(times.quantileMillis(0.99)).isBetween(micros / 1000.0, micros * 1.26 / 1000.0 + 0.001);
        }
        WaitTimeHistogram many = new WaitTimeHistogram();
        for (int i = 1; i <= 1000; i++) {
            many.add(i * 1000L);
        }
        assertThat(many.quantileMillis(0.5)).isBetween(500.0, 625.0);
    }
}
