package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.SessionId;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.SessionCommands;
import io.flomd.testing.TestLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the loss of a node that has more locks than one command may release. */
class LostNodeBatchingTest {
    private static final int SLICE = LockTable.MAX_LOST_PER_COMMAND;
    private static final SessionId FIRST = new SessionId(1, 1);
    private static final SessionId SECOND = new SessionId(1, 2);
    private static final SessionId THIRD = new SessionId(1, 3);
    private static final SessionId OTHER = new SessionId(2, 1);

    private final LockTable table = new LockTable(TestLimits.of(3 * SLICE, 10, 3 * SLICE, 16, 10), TableZone.UTC, 1);
    private final SessionCommands commands = new SessionCommands();

    @Test
    void releasesAllLocksOfLostNodeAtOnceWhenTheyFitInOneBatch() {
        hold(FIRST, SLICE - 1);
        hold(SECOND, 1);
        assertThat(ended(lose(2))).containsExactly("ended 1-1", "ended 1-2");
        assertThat(table.hasOverdueWork()).isFalse();
    }

    @Test
    void releasesLocksInBatchesWhenLostNodeHeldManyOfThem() {
        hold(FIRST, SLICE - 1);
        hold(SECOND, 2);
        hold(THIRD, 1);
        assertThat(ended(lose(3))).containsExactly("ended 1-1", "ended 1-2");
        assertThat(table.hasOverdueWork()).isTrue();
        assertThat(ended(tick())).containsExactly("ended 1-3");
        assertThat(table.hasOverdueWork()).isFalse();
    }

    @Test
    void servesOtherSessionsWhileLocksOfLostNodeAreBeingReleased() {
        hold(FIRST, SLICE);
        hold(SECOND, 1);
        hold(OTHER, 1);
        assertThat(acquire(OTHER, "n1s2i0")).containsExactly("enqueued 1.2 now");
        lose(2);
        assertThat(acquire(OTHER, "free")).contains("granted 1.3 token " + (SLICE + 3) + " now");
        assertThat(texts(tick())).contains("granted 1.2 token " + (SLICE + 4) + " later");
    }

    @Test
    void ignoresCommandsFromSessionsOfLostNode() {
        hold(FIRST, SLICE);
        hold(SECOND, 1);
        lose(2);
        assertThat(acquire(SECOND, "more")).isEmpty();
        assertThat(table.apply(commands.close(SECOND, 0))).isEmpty();
        assertThat(ended(tick())).containsExactly("ended 1-2");
    }

    @Test
    void keepsNewSessionOfLostNodeWhileClosingItsOldSessions() {
        hold(FIRST, SLICE);
        hold(SECOND, 1);
        lose(2);
        hold(THIRD, 1);
        assertThat(ended(tick())).containsExactly("ended 1-2");
        assertThat(table.sessions.all()).extracting(session -> session.id).containsExactly(THIRD);
    }

    @Test
    void operatorCanRevokeSessionDuringCleanupOfLostNode() {
        hold(FIRST, SLICE);
        hold(SECOND, 1);
        lose(2);
        assertThat(ended(table.apply(new LockCommand.RevokeSession(SECOND, 0, "x"))))
                .hasSize(1);
        assertThat(table.hasOverdueWork()).isFalse();
    }

    @Test
    void resumesSessionCleanupAfterSnapshotRestore() {
        hold(FIRST, SLICE);
        hold(SECOND, 2);
        hold(OTHER, 1);
        lose(2);
        LockTable restored = WholeTable.restore(WholeTable.snapshot(table));
        assertThat(restored.hasOverdueWork()).isTrue();
        assertThat(WholeTable.snapshot(restored)).isEqualTo(WholeTable.snapshot(table));
        assertThat(restored.apply(new LockCommand.Tick(0))).isEqualTo(tick()).isNotEmpty();
        assertThat(WholeTable.snapshot(restored)).isEqualTo(WholeTable.snapshot(table));
    }

    /** Opens a session that holds this many locks. */
    private void hold(SessionId session, int locks) {
        table.apply(SessionCommands.open(session, 0));
        for (int i = 0; i < locks; i++) {
            acquire(session, "n" + session.nodeId() + "s" + session.counter() + "i" + i);
        }
    }

    private List<String> acquire(SessionId session, String name) {
        AcquireRequest request = new AcquireRequest(ResourceName.of(name), LockMode.EX, 0, true, true, 0);
        return texts(table.apply(commands.acquire(session, 0, request)));
    }

    private List<LockEffect> lose(long lastCounter) {
        return table.apply(new LockCommand.LoseNode(1, lastCounter, 0));
    }

    private List<LockEffect> tick() {
        return table.apply(new LockCommand.Tick(0));
    }

    private static List<String> ended(List<LockEffect> effects) {
        return effects.stream()
                .filter(LockEffect.SessionEnded.class::isInstance)
                .map(effect -> "ended " + effect.session())
                .toList();
    }

    private static List<String> texts(List<LockEffect> effects) {
        return effects.stream().map(EffectText::of).toList();
    }
}
