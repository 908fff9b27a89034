package io.flomd.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Deadlock;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which events form a deadlock, and how soon it is resolved or reported. Each client is named after its task. */
class DeadlockCandidatesTest implements DeadlockDetector.Listener {
    private static final Duration SOON = Duration.ofMillis(100);
    private static final Duration LOOK = Duration.ofMillis(10);

    private final DeadlockDetector watch = new DeadlockDetector(DeadlockDetector.Action.END);
    private final Map<String, LockSession> sessions = new HashMap<>();
    private final List<String> refused = new ArrayList<>();
    private final List<String> ended = new ArrayList<>();
    private final List<String> reported = new ArrayList<>();
    private LockEngine engine = engine();
    private DeadlockCandidates candidates =
            new DeadlockCandidates(watch, engine, DeadlockDetector.Action.END, this, DeadlockCandidates.MAX_POSSIBLE);
    private long nowNanos;

    private LockEngine engine() {
        return new StandaloneEngine(
                new LockTable(LockLimits.INITIAL.with(TableLimit.OVERTAKES, 1), TableZone.UTC, 1),
                () -> nowNanos / 1_000,
                new NoTimer(),
                0,
                watch,
                (where, failure) -> {
                    throw new IllegalStateException(where, failure);
                });
    }

    private LockSession session(String client) {
        return sessions.computeIfAbsent(
                client,
                name -> Objects.requireNonNull(engine.open(new SessionInfo("test", name, null, 0), effect -> {
                    if (effect instanceof LockEffect.Refused no && no.refusal() == Refusal.DEADLOCK) {
                        refused.add(name);
                    }
                })));
    }

    private void ask(String client, String name, LockMode mode) {
        ask(client, client, name, mode);
    }

    private void ask(String client, @Nullable String task, String name, LockMode mode) {
        session(client).acquire(new AcquireRequest(ResourceName.of(name), mode, 0, true, true, 0).ofTask(task));
    }

    private void release(String client, String name) {
        session(client).release(ResourceName.of(name), false);
    }

    private void pass(Duration time) {
        for (long end = nowNanos + time.toNanos(); nowNanos < end; nowNanos += LOOK.toNanos()) {
            candidates.check(nowNanos);
        }
    }

    @Override
    public void onEnded(Deadlock deadlock) {
        ended.add(deadlock.describe());
    }

    @Override
    public void onReported(Deadlock deadlock) {
        reported.add(deadlock.describe());
    }

    @Override
    public void onTooManySteps() {
        throw new IllegalStateException("there is not so much to look at");
    }

    /** Refusing the shared request resolves both deadlocks. */
    @Test
    void resolvesTwoDeadlocksThatInvolveTheSameWaitingRequest() {
        ask("both", "z", LockMode.EX);
        ask("both", "q", LockMode.EX);
        ask("one", "x", LockMode.PR);
        ask("two", "x", LockMode.PR);
        ask("two", "q", LockMode.EX);
        ask("both", "x", LockMode.EX);
        pass(Duration.ofMillis(30));
        ask("one", "z", LockMode.EX);
        pass(SOON);
        assertThat(refused).containsExactly("both");
    }

    @Test
    void detectsDeadlockCausedByFairQueueing() {
        ask("late", "z", LockMode.EX);
        ask("holder", "x", LockMode.CR);
        ask("other", "x", LockMode.CW);
        ask("early", "x", LockMode.EX);
        ask("late", "x", LockMode.PR);
        ask("holder", "z", LockMode.EX);
        pass(Duration.ofSeconds(5));
        assertThat(refused).isEmpty();
        ask("reader", "x", LockMode.CR);
        pass(SOON);
        assertThat(refused).containsExactly("holder");
        assertThat(ended)
                .containsExactly("holder waits for 'z', which late has; late waits for 'x', where early comes first; "
                        + "early waits for 'x', which holder has");
    }

    /**
     * Three waiting requests must be tracked as candidates until a grant completes the cycle, so the deadlock is
     * reported only if {@code maxPossible} is at least 3.
     */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void detectsDeadlockThatFormsWhenLockIsGranted(int maxPossible) {
        candidates = new DeadlockCandidates(watch, engine, DeadlockDetector.Action.END, this, maxPossible);
        ask("before", null, "x", LockMode.EX);
        ask("two", null, "y", LockMode.EX);
        ask("one", null, "x", LockMode.EX);
        ask("one", null, "y", LockMode.EX);
        ask("two", null, "x", LockMode.EX);
        pass(Duration.ofSeconds(5));
        release("before", "x");
        pass(Duration.ofSeconds(8));
        assertThat(reported).isEmpty();
        pass(Duration.ofSeconds(2));
        assertThat(reported)
                .hasSize(maxPossible - 2)
                .allMatch("two waits for 'x', which one has; one waits for 'y', which two has"::equals);
        assertThat(refused).isEmpty();
    }

    @Test
    void reportsTaskThatWaitsForItsOwnLock() {
        ask("outside", "thread", "/tree", LockMode.EX);
        ask("inside", "thread", "/tree/leaf", LockMode.EX);
        pass(Duration.ofSeconds(10));
        assertThat(reported).containsExactly("inside waits for '/tree/leaf', which outside has");
        assertThat(refused).isEmpty();
    }
}
