package io.flomd.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.flomd.engine.HoldEnds;
import io.flomd.journal.Span.End;
import io.flomd.journal.Span.Kind;
import io.flomd.observability.Meters;
import io.flomd.observability.TimelineMeters;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.CompoundTraces;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TimelineTest {
    private static final int MAX_SPANS = 1_000;
    private static final long SECOND = 1_000_000;
    private static final long DAY = 86_400 * SECOND;
    private static final long BEGIN = SECOND;

    private final LockTable table = new LockTable(LockLimits.INITIAL, TableZone.UTC, 1);
    private final EffectRingBuffer buffer = new EffectRingBuffer();
    private long now = BEGIN;
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final Journal journal =
            new Journal(buffer, () -> now, table::counts, MAX_SPANS, 0, new TimelineMeters(new Meters(registry)));
    private final Occurrences seen = new Occurrences();

    private long sessions;

    private void apply(LockCommand command) {
        buffer.onApplied(command, table.apply(command));
        journal.read();
    }

    private SessionId ask(String process, String name, boolean waits, String reason) {
        SessionId id = new SessionId(0, ++sessions);
        apply(new LockCommand.OpenSession(id, now, new SessionInfo("tcp", "192.0.2.1:1", null, null, process, 0)));
        apply(new LockCommand.Acquire(id, 1, now, request(name, waits, reason)));
        return id;
    }

    private static AcquireRequest request(String name, boolean waits, String reason) {
        return new AcquireRequest(ResourceName.of(name), LockMode.EX, 0, waits, true, 0)
                .with(new AcquireOptions(0, null, null, reason, false));
    }

    private void run(String name, long micros) {
        SessionId id = ask("job", name, true, "");
        now += micros;
        apply(new LockCommand.CloseSession(id, 2, now));
    }

    private Timeline of(String name) {
        return journal.timeline(ResourceName.of(name), 500);
    }

    @Test
    void recordsClientDetailsAndOutcomeInEachSpan() {
        SessionId first = ask("web1", "/nightly", true, "backup");
        ask("web2", "/nightly", false, "skipped");
        SessionId second = ask("web3", "/nightly", true, "report");
        now += 5 * SECOND;
        apply(new LockCommand.RevokeSession(first, now, "it hangs"));
        now += 2 * SECOND;
        apply(new LockCommand.CloseSession(second, 2, now));

        List<Span> spans = of("/nightly").spans();
        assertThat(spans)
                .extracting(
                        span -> Objects.requireNonNull(span.client()).process(),
                        span -> span.origin().options().reason(),
                        Span::kind,
                        Span::end,
                        span -> (span.fromMicros() - BEGIN) / SECOND,
                        span -> (span.untilMicros() - BEGIN) / SECOND,
                        Span::details)
                .containsExactly(
                        tuple("web3", "report", Kind.HOLD, End.DISCONNECTED, 5L, 7L, null),
                        tuple("web1", "backup", Kind.HOLD, End.REVOKED, 0L, 5L, "it hangs"),
                        tuple("web3", "report", Kind.WAIT, End.GRANTED, 0L, 5L, null),
                        tuple("web2", "skipped", Kind.WAIT, End.REFUSED, 0L, 0L, null));
        assertThat(spans.get(0).token()).isPositive().isEqualTo(spans.get(2).token());
    }

    @Test
    void keepsLongHeldLockInTimelineDespiteManyBrieflyHeldLocks() {
        run("/cron/nightly", 60 * SECOND);
        for (int i = 0; i < MAX_SPANS; i++) {
            run("/cron/minutely", 2 * SECOND);
            run("/orders/" + i, 1_000);
        }
        now += 7 * DAY;

        Timeline timeline = of("/cron/nightly");
        assertThat(timeline.spans()).hasSize(1);
        assertThat(timeline.longCompleteSinceMicros()).isEqualTo(BEGIN);
        assertThat(timeline.completeSinceMicros()).isGreaterThan(BEGIN);
    }

    @Test
    void marksTimelineAsIncompleteWhenOldestEntriesAreDropped() {
        for (int i = 0; i < Timelines.MAX_PER_NAME; i++) {
            run("/busy", SECOND);
        }
        assertThat(of("/busy").completeSinceMicros()).isEqualTo(BEGIN);
        run("/busy", SECOND);
        assertThat(of("/busy").spans()).hasSize(Timelines.MAX_PER_NAME);
        assertThat(of("/busy").completeSinceMicros()).isEqualTo(BEGIN + SECOND);
        assertThat(journal.timeline(ResourceName.of("/busy"), 1).completeSinceMicros())
                .isEqualTo(now - SECOND);

        long last = now;
        for (int i = 0; i < MAX_SPANS / 2 - Timelines.MAX_PER_NAME; i++) {
            run("/other" + i, SECOND);
        }
        assertThat(of("/busy").spans()).isNotEmpty();
        run("/last", SECOND);
        assertThat(of("/busy").spans()).isEmpty();
        assertThat(of("/busy").longCompleteSinceMicros()).isEqualTo(last);

        buffer.onNode(2);
        assertThat(of("/last").longCompleteSinceMicros()).isEqualTo(now);
    }

    @Test
    void countsEntriesDroppedWhenResourceExceedsItsTimelineSizeLimit() {
        for (int i = 0; i < Timelines.MAX_PER_NAME; i++) {
            run("/busy", SECOND);
        }
        assertThat(limitCount("timeline-spans-per-name")).isZero();

        run("/busy", SECOND);

        assertThat(limitCount("timeline-spans-per-name")).isEqualTo(1);
        assertThat(limitCount("timeline-spans")).isZero();
    }

    @Test
    void countsEntriesEvictedBecauseTimelineIsFull() {
        for (int i = 0; i < MAX_SPANS / 2; i++) {
            run("/name" + i, SECOND);
        }
        assertThat(limitCount("timeline-spans")).isZero();

        run("/last", SECOND);

        assertThat(limitCount("timeline-spans")).isEqualTo(1);
        assertThat(limitCount("timeline-spans-per-name")).isZero();
        assertThat(limitCount("timeline-open-requests")).isZero();
    }

    private double limitCount(String limit) {
        return registry.get("flom.console.limits").tag("limit", limit).counter().count();
    }

    @Test
    void spanRecorderLeavesNoRequestOpenAfterRandomWorkload() {
        Seeds.check(100, CompoundTraces::of, trace -> {
            LockTable traced = trace.newTable();
            List<Span> spans = new ArrayList<>();
            SpanRecorder recorder = new SpanRecorder(spans::add, () -> {});
            List<LockCommand> commands = new ArrayList<>(trace.commands());
            commands.addAll(trace.closing());
            for (LockCommand command : commands) {
                List<LockEffect> effects = traced.apply(command).stream()
                        .map(effect -> effect instanceof LockEffect.OfPart part ? part.effect() : effect)
                        .toList();
                recorder.begin(command, effects);
                effects.forEach(effect -> recorder.record(
                        command, effect, null, HoldEnds.in(effects).causeOf(effect), Span.Kind.HOLD));
                recorder.end();
                seen.noteIf(recorder.openRequests() > 0, "an open request");
            }
            assertThat(recorder.openRequests()).isZero();
            seen.noteIf(
                    spans.stream().anyMatch(span -> span.origin().isChild() && span.kind() == Kind.HOLD),
                    "a child lock");
            assertThat(spans)
                    .filteredOn(span -> span.origin().isChild() && span.kind() == Kind.HOLD)
                    .noneMatch(span -> span.name().text().contains("~"));
        });
        seen.require("an open request", "a child lock");
    }

    @Test
    void forgetsOldestOpenRequestWhenTooManyAreTracked() {
        AtomicInteger evictions = new AtomicInteger();
        OpenRequests requests = new OpenRequests(evictions::incrementAndGet);
        OpenRequests.Request request = new OpenRequests.Request(request("a", true, "why"), 0);
        for (int i = 1; i <= OpenRequests.MAX; i++) {
            requests.add(new SessionId(0, i), 1, request);
        }
        assertThat(requests.size()).isEqualTo(OpenRequests.MAX);
        assertThat(evictions).hasValue(0);
        requests.add(new SessionId(1, 1), 1, request);
        assertThat(evictions).hasValue(1);
        assertThat(requests.size()).isEqualTo(OpenRequests.MAX);
        assertThat(requests.find(new SessionId(0, 1), 1)).isNull();
    }
}
