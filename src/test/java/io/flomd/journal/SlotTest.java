package io.flomd.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.HoldEnd;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlotTest {
    private static final SessionId SESSION = new SessionId(1, 2);
    private static final SessionInfo CLIENT = new SessionInfo("test", "nowhere", null, 0);
    private static final ResourceName NAME = ResourceName.of("job");
    private static final ResourceName PATH = ResourceName.of("/jobs/one");
    private static final AcquireOptions OPTIONS = new AcquireOptions(1, null, null, "reason", false);
    private static final Span.Origin CHILD = new Span.Origin(AcquireOptions.NONE, 2, true);

    private final SharedNames names = new SharedNames();

    @Test
    void returnsEachEventWhicheverItHeldBefore() {
        List<JournalEvent> events = new ArrayList<>(List.of(new JournalEvent.OfService(1, 2, "draining", "test")));
        for (LockEffect effect : List.of(
                new LockEffect.Granted(SESSION, 3, NAME, LockMode.EX, 4, null, 5, true, 0),
                new LockEffect.Granted(new SessionId(6, 7), 8, PATH, LockMode.PR, 9, null, 10, false, 11),
                new LockEffect.Granted(SESSION, 12, NAME, LockMode.EX, 13, "red", 14, true, 15),
                new LockEffect.Released(SESSION, 16, PATH, LockMode.CW, 17, 18, false),
                new LockEffect.Released(SESSION, 19, NAME, LockMode.EX, 20, 21, true),
                new LockEffect.ResourceCreated(NAME))) {
            AcquireOptions none = AcquireOptions.NONE;
            Span.Origin plain = Span.Origin.PLAIN;
            events.add(new JournalEvent.OfTable(22, 23, effect, CLIENT, none, plain, null, null));
            events.add(new JournalEvent.OfTable(24, 25, effect, null, none, plain, null, HoldEnd.CRASHED));
            events.add(new JournalEvent.OfTable(26, 27, effect, CLIENT, OPTIONS, plain, null, null));
            events.add(new JournalEvent.OfTable(28, 29, effect, CLIENT, none, CHILD, null, null));
            events.add(new JournalEvent.OfTable(30, 31, effect, CLIENT, none, plain, PATH, null));
        }
        checkAllPairs(new EventSlot(names), events);
    }

    @Test
    void returnsEachSpanWhicheverItHeldBefore() {
        checkAllPairs(
                new SpanSlot(names),
                List.of(
                        new Span(
                                Span.Kind.HOLD,
                                Span.End.RELEASED,
                                NAME,
                                LockMode.EX,
                                SESSION,
                                CLIENT,
                                Span.Origin.PLAIN,
                                1,
                                2,
                                3,
                                null,
                                null),
                        new Span(
                                Span.Kind.WAIT,
                                Span.End.REFUSED,
                                PATH,
                                LockMode.PR,
                                new SessionId(4, 5),
                                null,
                                CHILD,
                                6,
                                7,
                                8,
                                Refusal.TABLE_FULL,
                                "full")));
    }

    @Test
    void sharesOnlyALimitedNumberOfNames() {
        assertThat(names.of(NAME)).isSameAs(names.of(ResourceName.of("job")));

        IntStream.range(0, 2_000).forEach(i -> names.of(ResourceName.of("other" + i)));

        assertThat(names.of(ResourceName.of("job"))).isEqualTo(NAME).isNotSameAs(NAME);
    }

    private static <T> void checkAllPairs(Slot<T> slot, List<T> items) {
        for (T before : items) {
            for (T item : items) {
                slot.set(before);
                slot.set(item);
                assertThat(slot.get()).isEqualTo(item);
            }
        }
    }
}
