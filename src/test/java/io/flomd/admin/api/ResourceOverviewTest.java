package io.flomd.admin.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.admin.api.OverviewCache.Overview;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.journal.EffectRingBuffer;
import io.flomd.journal.Journal;
import io.flomd.table.LockTable;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.ViewQuery;
import io.flomd.testing.CompoundTraces;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import io.flomd.testing.Trace;
import io.flomd.testing.Traces;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that an incrementally updated overview equals a full scan of the table. */
class ResourceOverviewTest {
    private static final int TRACES = 200;

    private final Occurrences seen = new Occurrences();

    private enum Kind {
        MIXED(Traces::mixed),
        CROWDED(Traces::crowded),
        MANY(Traces::many),
        COMPOUND(CompoundTraces::of);

        @SuppressWarnings("ImmutableEnumChecker") // the function is stateless
        private final Function<Random, Trace> traces;

        Kind(Function<Random, Trace> traces) {
            this.traces = traces;
        }
    }

    /** A lock table and its journal. */
    private static final class Locks {
        private final LockTable table;
        private final EffectRingBuffer effectBuffer = new EffectRingBuffer();
        private final Journal journal;
        private final LockEngine engine;
        private long nowMicros;
        private final EngineClock clock = () -> nowMicros;

        Locks(Trace trace) {
            table = trace.newTable();
            journal = new Journal(effectBuffer, clock, table::counts, 10, 0, limit -> {});
            engine = (LockEngine) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {LockEngine.class},
                    (proxy, method, arguments) -> table.view((ViewQuery) arguments[0]));
        }

        Overview<ResourceRow> whole(Journal known) {
            return complete(ResourceOverview.ofAll(engine, clock, known));
        }

        void apply(LockCommand command) {
            nowMicros = Math.max(nowMicros, command.nowMicros());
            effectBuffer.onApplied(
                    command,
                    table.apply(command).stream()
                            .map(effect -> effect instanceof LockEffect.OfPart part ? part.effect() : effect)
                            .toList());
        }
    }

    private static Overview<ResourceRow> complete(@Nullable Overview<ResourceRow> overview) {
        while (!Objects.requireNonNull(overview).isComplete()) {
            overview.scanNextPage();
        }
        return overview;
    }

    private static List<ApiModel.ResourceSummary> rows(Overview<ResourceRow> overview) {
        ModelWriter writer = new ModelWriter(0);
        return overview.rows().stream()
                .map(row -> row.summary(writer, name -> true))
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void overviewIsTheSameWhetherUpdatedIncrementallyOrRebuilt(Kind kind) {
        Seeds.check(kind == Kind.MANY || kind == Kind.COMPOUND ? TRACES / 50 : TRACES, kind.traces, trace -> {
            Locks locks = new Locks(trace);
            Overview<ResourceRow> known = locks.whole(locks.journal);
            // The full scan that serves as the reference needs its own journal, because reading a journal's changes
            // clears them.
            Journal other = new Journal(new EffectRingBuffer(), locks.clock, locks.table::counts, 10, 0, limit -> {});
            int commands = 0;
            for (LockCommand command : trace.commands()) {
                // Skip the trace's Identify commands, because real clients identify themselves only before they request
                // a lock.
                if (!(command instanceof LockCommand.Identify)) {
                    locks.apply(command);
                }
                if (++commands % 7 == 0) {
                    var before = rows(known);
                    known = complete(known.changes());
                    seen.noteIf(!before.equals(rows(known)), "a changed overview");
                    Overview<ResourceRow> whole = locks.whole(other);
                    assertThat(rows(known)).isEqualTo(rows(whole));
                }
            }
        });
        seen.require("a changed overview");
    }

    @Test
    void cannotUpdateOverviewIncrementallyAfterLockTableIsReplaced() {
        Locks locks = new Locks(Traces.mixed(new Random(1)));
        Overview<ResourceRow> known = locks.whole(locks.journal);
        assertThat(known.changes()).isNotNull();
        locks.effectBuffer.onNode(2);
        assertThat(known.changes()).isNull();
        assertThat(known.changes()).isNotNull();
    }
}
