package io.flomd.admin.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.admin.Claim;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.TableExcerpt;
import io.flomd.table.WholeTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.CompoundTraces;
import io.flomd.testing.LeaseTraces;
import io.flomd.testing.Seeds;
import io.flomd.testing.Trace;
import io.flomd.testing.Traces;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a preview, which is computed on a partial copy of the table, matches the real revocation. */
class ReleasePreviewTest {
    private static final int TRACES = 20;
    /** Number of commands between two previews. */
    private static final int INTERVAL = 7;

    private enum Kind {
        OPTIONS(Traces::withOptions),
        LEASES(LeaseTraces::withOptions),
        COMPOUND(CompoundTraces::of);

        @SuppressWarnings("ImmutableEnumChecker") // the function is stateless
        private final Function<Random, Trace> traces;

        Kind(Function<Random, Trace> traces) {
            this.traces = traces;
        }
    }

    @ParameterizedTest
    @EnumSource
    void previewShowsSameOutcomeAsActuallyReleasingLockByForce(Kind kind) {
        AtomicInteger withGrants = new AtomicInteger();
        Seeds.check(kind == Kind.COMPOUND ? 3 * TRACES : TRACES, kind.traces, trace -> {
            LockTable table = trace.newTable();
            int commands = 0;
            for (LockCommand command : trace.commands()) {
                table.apply(command);
                List<LockView.Holder> holders = ++commands % INTERVAL == 0 ? holders(table) : List.of();
                if (!holders.isEmpty() && !table.hasOverdueWork()) {
                    withGrants.addAndGet(check(table, holders.get(commands / INTERVAL % holders.size())) ? 1 : 0);
                }
            }
        });
        if (!Seeds.isSingle()) {
            assertThat(withGrants).hasPositiveValue();
        }
    }

    /** Compares the preview with the real revocation. Returns whether the revocation grants a lock to a waiter. */
    private static boolean check(LockTable table, LockView.Holder lock) {
        byte[] before = WholeTable.snapshot(table);
        long now = table.nowMicros();
        TableExcerpt excerpt = Objects.requireNonNull(ReleasePreview.copy(table, lock));
        ReleasePreview preview = Objects.requireNonNull(ReleasePreview.of(excerpt, lock, now));
        assertThat(WholeTable.snapshot(table)).as("the table is unchanged").isEqualTo(before);

        LockTable whole = WholeTable.restore(before);
        whole.apply(new LockCommand.RevokeLock(lock.session(), lock.name(), lock.request(), now, ""));
        if (preview.disconnects()) {
            whole.apply(excerpt.closing(now));
        }
        while (whole.hasOverdueWork()) {
            whole.apply(new LockCommand.Tick(now));
        }
        List<String> waited = keys(waiters(table));
        List<String> holding = keys(holders(whole).stream());
        List<String> granted = waited.stream().filter(holding::contains).toList();
        assertThat(keys(preview.granted())).as("granted").containsExactlyInAnyOrderElementsOf(granted);
        assertThat(keys(preview.holders()))
                .as("holders")
                .isEqualTo(keys(holders(whole).stream().filter(other -> isRelated(other, lock))).stream()
                        .filter(key -> !granted.contains(key))
                        .toList());
        assertThat(keys(preview.waiters()))
                .as("waiters")
                .containsExactlyInAnyOrderElementsOf(keys(waiters(whole).filter(other -> isRelated(other, lock))));
        List<String> remaining = Stream.concat(holders(whole).stream(), waiters(whole))
                .map(ReleasePreviewTest::request)
                .toList();
        assertThat(keys(preview.cancelled()))
                .as("cancelled")
                .containsExactlyInAnyOrderElementsOf(
                        keys(waiters(table).filter(waiter -> !remaining.contains(request(waiter)))));
        List<Long> tokens = holders(whole).stream().map(LockView.Holder::token).toList();
        List<LockView.Holder> ended = holders(table).stream()
                .filter(other -> other.token() != lock.token() && !tokens.contains(other.token()))
                .toList();
        assertThat(keys(preview.alsoReleased()))
                .as("also released")
                .allMatch(keys(ended.stream())::contains)
                .containsAll(keys(ended.stream().filter(other -> !remaining.contains(request(other)))));
        return !granted.isEmpty();
    }

    private static String request(LockView.Holder lock) {
        return lock.session() + " " + lock.request();
    }

    private static boolean isRelated(LockView.Holder one, LockView.Holder other) {
        return WaitGraph.areRelated(one.name(), other.name());
    }

    private static List<LockView.Holder> holders(LockTable table) {
        return WholeTable.view(table).resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .toList();
    }

    private static Stream<LockView.Holder> waiters(LockTable table) {
        LockView view = WholeTable.view(table);
        return Stream.concat(
                        view.resources().stream().flatMap(resource -> resource.waiters().stream()),
                        view.awaitingCreation().stream())
                .map(one -> new LockView.Holder(
                        one.session(), one.request(), one.name(), one.mode(), 0, null, 0, 0, one.options()));
    }

    private static List<String> keys(List<Claim> claims) {
        return keys(claims.stream().map(Claim::lock));
    }

    private static List<String> keys(Stream<LockView.Holder> locks) {
        return locks.map(lock -> key(lock.session(), lock.request(), lock.name()))
                .toList();
    }

    private static String key(SessionId session, long request, ResourceName name) {
        return session + " " + request + " " + name;
    }

    @Test
    void unrelatedLocksDoNotCountTowardsSizeLimitOfReleasePreview() {
        LockTable table = new LockTable(LockLimits.INITIAL, TableZone.UTC, 1);
        // Add one holder fewer than MAX_COPIED, because the resource itself also counts towards that limit.
        for (int i = 1; i < ReleasePreview.MAX_COPIED; i++) {
            read(table, i, "shared");
        }
        LockView.Holder first = holders(table).get(0);
        read(table, ReleasePreview.MAX_COPIED, "unrelated");
        assertThat(ReleasePreview.copy(table, first)).isNotNull();
        read(table, ReleasePreview.MAX_COPIED + 1, "shared");
        assertThat(ReleasePreview.copy(table, first)).isNull();
    }

    private static void read(LockTable table, long session, String name) {
        SessionId id = new SessionId(0, session);
        table.apply(new LockCommand.OpenSession(id, 1, new SessionInfo("tcp", "", null, 0)));
        table.apply(new LockCommand.Acquire(
                id, 1, 1, new AcquireRequest(ResourceName.of(name), LockMode.PR, 0, true, true, 0)));
    }
}
