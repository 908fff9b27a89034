package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the request options that extend FLoM (priorities, groups, elements and takeovers) in typical scenarios. */
class AcquireOptionsTest {
    private final LockTable table = new LockTable(LockLimits.INITIAL, TableZone.UTC, 1);
    private final List<String> log = new ArrayList<>();
    private long sessions;

    @Test
    void servesHighPriorityWaitersFirst() {
        long holder = acquire("a", priority(0));
        long job = acquire("a", priority(0));
        long hotfix = acquire("a", priority(1));
        long other = acquire("a", priority(1));
        log.clear();
        close(holder);
        close(hotfix);
        close(other);
        assertThat(log).containsExactly("granted " + hotfix, "granted " + other, "granted " + job);
    }

    /** Several jobs hold a shared lock, and a maintenance request with a priority waits for them to finish. */
    @ParameterizedTest
    @ValueSource(strings = {"/jobs", "jobs"})
    void newReaderDoesNotOvertakeWaitingWriterWithHigherPriority(String name) {
        long job = acquire(name, LockMode.PR, 1, priority(0));
        long maintenance = acquire(name, LockMode.EX, 1, priority(1));
        acquire(name.startsWith("/") ? "/jobs/7" : name, LockMode.PR, 1, priority(0));
        assertThat(log).containsExactly("granted " + job);
        close(job);
        assertThat(log).containsExactly("granted " + job, "granted " + maintenance);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "n[1]", "/a", "r.g"})
    void doesNotStarveLowPriorityWaiter(String name) {
        long holder = acquire(name, LockMode.EX, 2, priority(0));
        if (name.equals("n[1]")) {
            holder = acquire(name, priority(0));
        }
        long patient = acquire(name, LockMode.EX, 2, priority(0));
        if (name.equals("n[1]")) {
            patient = acquire(name, priority(0));
        }
        acquire(name, LockMode.EX, name.equals("n[1]") ? 1 : 2, priority(0));
        for (int i = 0; i < LockTable.MAX_PRIORITY_GRANTS; i++) {
            long next = acquire(name, LockMode.EX, name.equals("n[1]") ? 1 : 2, priority(3));
            close(holder);
            holder = next;
            assertThat(log).contains("granted " + next).doesNotContain("granted " + patient);
        }
        acquire(name, LockMode.EX, name.equals("n[1]") ? 1 : 2, priority(AcquireOptions.MAX_PRIORITY));
        close(holder);
        assertThat(log).last().isEqualTo("granted " + patient);
    }

    /** Grants on sibling paths do not block the waiter, so they must not count towards its promotion. */
    @Test
    void activityOnUnrelatedPathsDoesNotReorderWaiters() {
        long holder = acquire("/deploy/shop", priority(0));
        long job = acquire("/deploy/shop", priority(0));
        long hotfix = acquire("/deploy/shop", priority(1));
        for (int i = 0; i < LockTable.MAX_PRIORITY_GRANTS; i++) {
            close(acquire("/deploy/mail", priority(1)));
        }
        log.clear();
        close(holder);
        close(hotfix);
        assertThat(log).containsExactly("granted " + hotfix, "granted " + job);
    }

    /**
     * If the holder's next request were queued after the maintenance request, each would wait for the other forever.
     */
    @Test
    void holderOvertakesHighPriorityWaiterToAvoidDeadlock() {
        long job = acquire("/jobs/a", priority(0));
        long other = acquire("/jobs/c", priority(0));
        SessionId session = new SessionId(0, job);
        apply(new LockCommand.Acquire(session, 2, 0, request("/jobs/c", LockMode.EX, 1)));
        long maintenance = acquire("/jobs", priority(AcquireOptions.MAX_PRIORITY));
        log.clear();
        apply(new LockCommand.Acquire(session, 3, 0, request("/jobs/b", LockMode.EX, 1)));
        close(other);
        apply(new LockCommand.CloseSession(session, 4, 0));
        assertThat(log).containsExactly("granted " + job, "granted " + job, "granted " + maintenance);
    }

    /** If the holder's next request were queued after the promoted waiter, each would wait for the other forever. */
    @Test
    void lockHolderOvertakesWaiterToAvoidDeadlock() {
        long job = acquire("/jobs/a", priority(0));
        long other = acquire("/jobs/b", priority(0));
        long patient = acquire("/jobs", priority(0));
        SessionId session = new SessionId(0, job);
        apply(new LockCommand.Acquire(session, 2, 0, request("/jobs/b", LockMode.EX, 1)));
        for (int i = 0; i < LockTable.MAX_PRIORITY_GRANTS; i++) {
            close(acquire("/jobs/c", priority(1)));
        }
        log.clear();
        close(other);
        apply(new LockCommand.CloseSession(session, 3, 0));
        assertThat(log).containsExactly("granted " + job, "granted " + patient);
    }

    /**
     * Any client can get a lock that blocks nobody. If such a lock let its holder inherit a priority, the client could
     * bypass the access rules for priorities.
     */
    @ParameterizedTest
    @CsvSource({"a, NL, 1", "/a, NL, 1", "n[1], EX, 0"})
    void holderInheritsNoPriorityWhenItsLockBlocksNobody(String name, LockMode mode, int quantity) {
        long cheat = acquire(name, mode, quantity, priority(0));
        long holder = acquire(name, priority(0));
        long hotfix = acquire(name, priority(1));
        apply(new LockCommand.Acquire(new SessionId(0, cheat), 2, 0, request(name, LockMode.EX, 1)));
        acquire(name, priority(1));
        log.clear();
        close(holder);
        assertThat(log).containsExactly("granted " + hotfix);
    }

    /** A flom command that runs inside another flom command is a nested task. */
    @Test
    void nestedTaskOvertakesHighPriorityWaiterToAvoidDeadlock() {
        acquire("/jobs/a", LockMode.EX, 1, priority(0), "1");
        acquire("/jobs", priority(AcquireOptions.MAX_PRIORITY));
        long inner = acquire("/jobs/b", LockMode.EX, 1, priority(0), "1:2");
        assertThat(log).last().isEqualTo("granted " + inner);
        acquire("/jobs/c", LockMode.EX, 1, priority(0), "12");
        assertThat(log).last().isEqualTo("granted " + inner);
    }

    @Test
    void newRequestReplacesWaiterInSameRequestGroup() {
        acquire("a", priority(0));
        AcquireOptions deploy = new AcquireOptions(0, "deploy", null, "version 7", false);
        long first = acquire("a", deploy);
        long other = acquire("a", new AcquireOptions(0, "migrate", null, null, false));
        acquire("b", deploy);
        log.clear();
        long second = acquire("a", deploy);
        assertThat(log).containsExactly("refused " + first + " REPLACED replaced by client " + second + " (version 7)");
        close(other);
        assertThat(WholeTable.view(table).resources().get(0).waiters())
                .extracting(waiter -> waiter.session().counter())
                .containsExactly(second);
    }

    /**
     * After a server failure, clients resend their requests to another server, where the newer request may arrive
     * before the older one.
     */
    @Test
    void delayedOldRequestDoesNotReplaceNewerRequest() {
        long holder = acquire("a", priority(0));
        long newest = acquire("a", new AcquireOptions(0, "deploy", null, "version 8", false, 10));
        log.clear();
        long old = acquire("a", new AcquireOptions(0, "deploy", null, "version 7", false, 11));
        assertThat(log).last().isEqualTo("refused " + old + " REPLACED replaced by client " + newest + " (version 8)");
        close(holder);
        assertThat(log).last().isEqualTo("granted " + newest);
    }

    @Test
    void grantsFreeElementsOfResourceSetWhileClientWaitsForBusyElement() {
        AcquireOptions second = new AcquireOptions(0, null, "g", null, false);
        long holder = acquire("r.g.b", second);
        long waiter = acquire("r.g.b", second);
        for (int i = 0; i < 2 * LockLimits.INITIAL.get(TableLimit.OVERTAKES); i++) {
            close(acquire("r.g.b", priority(0)));
        }
        assertThat(log).hasSize(1 + 32).doesNotContain("granted " + waiter);
        close(holder);
        assertThat(log).last().isEqualTo("granted " + waiter);
        assertThat(holders()).containsExactly("g");
    }

    @Test
    void grantsSeveralElementsOfResourceSetToOneRequest() {
        acquire("r.g.b", LockMode.EX, 2, priority(0));
        assertThat(holders()).containsExactly("r g");
        long two = acquire("r.g.b", LockMode.EX, 2, priority(0));
        long four = acquire("r.g.b", LockMode.EX, 4, priority(0));
        assertThat(log).doesNotContain("granted " + two).last().isEqualTo("refused " + four + " IMPOSSIBLE null");
    }

    @Test
    void grantsForcedTakeoverByOperatorAheadOfHighestPriorityWaiter() {
        long job = acquire("a", priority(0));
        acquire("a", priority(AcquireOptions.MAX_PRIORITY));
        log.clear();
        long operator = acquire("a", new AcquireOptions(0, null, null, "urgent", true));
        assertThat(log).containsExactly("revoked " + job + " urgent", "granted " + operator);
    }

    /**
     * The job holds one lock and waits for another, so it has inherited a priority that is higher than any priority
     * that a client can request.
     */
    @Test
    void operatorCanTakeLockByForceRegardlessOfPriority() {
        long job = acquire("/jobs/a", priority(0));
        long other = acquire("/jobs/b", priority(0));
        apply(new LockCommand.Acquire(new SessionId(0, job), 2, 0, request("/jobs/b", LockMode.EX, 1)));
        acquire("/jobs", priority(AcquireOptions.MAX_PRIORITY));
        log.clear();
        long operator = acquire("/jobs", new AcquireOptions(0, null, null, "urgent", true));
        assertThat(log)
                .containsExactly("revoked " + other + " urgent", "revoked " + job + " urgent", "granted " + operator);
    }

    /** This timestamp resource issues only one value per minute. */
    @Test
    void doesNotEvictHolderWhenForcedRequestCannotBeGrantedAnyway() {
        acquire("_t_%H%M[1]", priority(0));
        log.clear();
        acquire("_t_%H%M[1]", new AcquireOptions(0, null, null, "urgent", true));
        assertThat(log).isEmpty();
    }

    @Test
    void evictsNewestHolderFirstWhenSemaphorePermitIsTakenByForce() {
        long old = acquire("n[3]", LockMode.EX, 2, priority(0));
        long young = acquire("n[3]", LockMode.EX, 1, priority(0));
        acquire("n[3]", LockMode.EX, 1, new AcquireOptions(0, null, null, "urgent", true));
        assertThat(log).contains("revoked " + young + " urgent").doesNotContain("revoked " + old + " urgent");
    }

    /**
     * The takeover needs two units. Revoking the older lock frees both, so the newer lock, which has only one unit, is
     * not revoked.
     */
    @Test
    void revokesNoMoreHoldersThanNeededWhenOperatorTakesSemaphoreByForce() {
        long old = acquire("n[3]", LockMode.EX, 2, priority(0));
        acquire("n[3]", LockMode.EX, 1, priority(0));
        log.clear();
        long operator = acquire("n[3]", LockMode.EX, 2, new AcquireOptions(0, null, null, "urgent", true));
        assertThat(log).containsExactly("revoked " + old + " urgent", "granted " + operator);
    }

    @Test
    void doesNotRevokeLocksOnSiblingPathsWhenOperatorTakesOverOnePath() {
        long job = acquire("/jobs/a", priority(0));
        for (int i = 0; i < LockTable.MAX_LOST_PER_COMMAND; i++) {
            acquire("/jobs/" + i, priority(0));
        }
        log.clear();
        long operator = acquire("/jobs/a", new AcquireOptions(0, null, null, "urgent", true));
        assertThat(log).containsExactly("revoked " + job + " urgent", "granted " + operator);
    }

    /**
     * A node of an earlier release would ignore the options, so all nodes must ignore them until the table level is
     * raised.
     */
    @Test
    void ignoresNewAcquireOptionsUntilAllNodesSupportThem() {
        LockTable old = new LockTable(2, LockLimits.INITIAL, TableZone.UTC, 1);
        SessionId session = new SessionId(0, 1);
        AcquireRequest request = new AcquireRequest(ResourceName.of("r.g.b"), LockMode.EX, 2, true, true, 0)
                .with(new AcquireOptions(1, "group", "g", "reason", true));
        old.apply(new LockCommand.OpenSession(session, 0, client(1)));
        old.apply(new LockCommand.Acquire(session, 1, 0, request));
        assertThat(WholeTable.view(old).resources().get(0).holders())
                .singleElement()
                .satisfies(holder -> {
                    assertThat(holder.options()).isEqualTo(AcquireOptions.NONE);
                    assertThat(holder.element()).isEqualTo("r");
                });
    }

    @Test
    void rejectsOutOfRangePriorityAndOverlongGroupName() {
        assertThat(priority(AcquireOptions.MAX_PRIORITY).priority()).isEqualTo(9);
        assertThatThrownBy(() -> priority(AcquireOptions.MAX_PRIORITY + 1))
                .hasMessage("priority 10 is not between 0" + " and 9");
        assertThatThrownBy(() -> priority(-1)).hasMessage("priority -1 is not between 0 and 9");
        String longest = "x".repeat(AcquireOptions.MAX_LABEL_LENGTH);
        assertThat(new AcquireOptions(0, longest, longest, null, false).group()).isEqualTo(longest);
        assertThatThrownBy(() -> new AcquireOptions(0, longest + "x", null, null, false))
                .hasMessageEndingWith("must have 1 to 100 characters");
        assertThat(new AcquireOptions(0, null, null, "x".repeat(201), false).reason())
                .hasSize(200);
    }

    private static AcquireOptions priority(int priority) {
        return new AcquireOptions(priority, null, null, null, false);
    }

    private static SessionInfo client(long number) {
        return new SessionInfo("tcp", "client " + number, null, 0);
    }

    private long acquire(String name, AcquireOptions options) {
        return acquire(name, LockMode.EX, 1, options);
    }

    /** Requests the lock in a new session, and returns the number of that session. */
    private long acquire(String name, LockMode mode, int quantity, AcquireOptions options) {
        return acquire(name, mode, quantity, options, null);
    }

    private long acquire(String name, LockMode mode, int quantity, AcquireOptions options, @Nullable String task) {
        SessionId session = new SessionId(0, ++sessions);
        apply(new LockCommand.OpenSession(session, 0, client(sessions)));
        apply(new LockCommand.Acquire(
                session, 1, 0, request(name, mode, quantity).with(options).ofTask(task)));
        return sessions;
    }

    private static AcquireRequest request(String name, LockMode mode, int quantity) {
        return new AcquireRequest(ResourceName.of(name), mode, quantity, true, true, 60_000);
    }

    private void close(long session) {
        apply(new LockCommand.CloseSession(new SessionId(0, session), 2, 0));
    }

    private List<String> holders() {
        return WholeTable.view(table).resources().get(0).holders().stream()
                .map(LockView.Holder::element)
                .toList();
    }

    private void apply(LockCommand command) {
        for (LockEffect effect : table.apply(command)) {
            if (effect instanceof LockEffect.Granted granted) {
                log.add("granted " + granted.session().counter());
            } else if (effect instanceof LockEffect.Refused refused) {
                log.add("refused " + refused.session().counter() + " " + refused.refusal() + " " + refused.reason());
            } else if (effect instanceof LockEffect.Revoked revoked) {
                log.add("revoked " + revoked.session().counter() + " " + revoked.reason());
            }
        }
    }
}
