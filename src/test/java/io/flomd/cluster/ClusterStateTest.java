package io.flomd.cluster;

import static io.flomd.cluster.TestEntries.LEASE;
import static io.flomd.cluster.TestEntries.WALL;
import static io.flomd.cluster.TestEntries.bar;
import static io.flomd.cluster.TestEntries.close;
import static io.flomd.cluster.TestEntries.commands;
import static io.flomd.cluster.TestEntries.entry;
import static io.flomd.cluster.TestEntries.expire;
import static io.flomd.cluster.TestEntries.locks;
import static io.flomd.cluster.TestEntries.lossGrace;
import static io.flomd.cluster.TestEntries.open;
import static io.flomd.cluster.TestEntries.raise;
import static io.flomd.cluster.TestEntries.renew;
import static io.flomd.cluster.TestEntries.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.SnapshotWriter;
import io.flomd.table.WholeTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionEnd;
import io.flomd.table.model.SessionInfo;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how log entries change the replicated state: terms, epochs, command numbering and membership leases. */
class ClusterStateTest {
    private static final long GRACE = 35_000_000;
    private static final long MINUTE = 60_000_000;
    private static final LeaseKey KEY = new LeaseKey(1, 2);

    private final List<LockEffect> effects = new ArrayList<>();
    private final ClusterState table = new ClusterState((command, itsEffects) -> effects.addAll(itsEffects));

    private List<String> held() {
        return WholeTable.view(table.locks()).resources().stream()
                .filter(resource -> !resource.holders().isEmpty())
                .map(LockView.Resource::name)
                .map(Object::toString)
                .toList();
    }

    private void begin() {
        table.apply(1, start(1));
        table.apply(1, entry(1, 0, open("a", 1), open("b", 1)));
    }

    @Test
    void seedsFencingTokensFromWallClock() {
        table.apply(3, start(3));
        assertThat(table.term()).isEqualTo(3);
        table.apply(3, entry(3, 10, open("a", 1)));
        table.apply(3, entry(3, 20, commands(1, 1, 1, locks(1, 1, "r"))));
        assertThat(effects)
                .filteredOn(LockEffect.Granted.class::isInstance)
                .singleElement()
                .satisfies(grant ->
                        assertThat(((LockEffect.Granted) grant).token()).isEqualTo(WALL));
    }

    /**
     * A cluster that was restored from a backup does not know which tokens were issued after the backup. A new term
     * therefore raises the next token to the wall-clock time, so that no token is issued twice.
     */
    @Test
    void raisesNextFencingTokenToCurrentTimeAfterLeaderElection() {
        begin();
        List<LockCommand> all = locks(1, 1, "r", "s", "t", "u");
        table.apply(1, entry(1, 1, commands(1, 1, 1, all.subList(0, 2))));
        table.apply(2, start(2, LEASE, WALL + 5_000));
        table.apply(2, entry(2, 1, commands(1, 1, 3, all.subList(2, 3))));
        // The table is still at level 2. At that level a new term must not raise the token, because nodes of release
        // 0.3 do not raise it and all nodes must agree.
        assertThat(tokens()).containsExactly(WALL, WALL + 1);
        table.apply(2, entry(2, 6_000, raise(3), commands(1, 1, 4, all.subList(3, 4))));
        table.apply(3, start(3, LEASE, WALL + 7_000));
        table.apply(3, entry(3, 1, commands(1, 1, 5, all.subList(4, 5))));
        assertThat(tokens()).containsExactly(WALL, WALL + 1, WALL + 6_000, WALL + 7_000);
    }

    /** Returns the first log entry of a term. The entry records that the cluster was recovered after term 1. */
    private static byte[] recoveryStart(long term, long wallMicros) {
        SnapshotWriter out = new SnapshotWriter();
        out.append(start(term, LEASE, wallMicros));
        EntryOperations.writeRecover(out, 1);
        return out.toBytes();
    }

    /**
     * At table level 2, an ordinary new term does not raise the next token. Any increase in this test therefore comes
     * from the recovery.
     */
    @Test
    void advancesFencingTokenOnlyOnceWhenClusterRecoveryIsRepeated() {
        begin();
        List<LockCommand> all = locks(1, 1, "r", "s", "t");
        table.apply(1, entry(1, 1, commands(1, 1, 1, all.subList(0, 2))));
        table.apply(2, recoveryStart(2, WALL + 5_000));
        table.apply(2, recoveryStart(2, WALL + 6_000));
        table.apply(3, recoveryStart(3, WALL + 7_000));
        table.apply(3, entry(3, 1, commands(1, 1, 3, all.subList(2, 4))));
        assertThat(tokens()).containsExactly(WALL, WALL + 5_000, WALL + 5_001);
    }

    private List<Long> tokens() {
        return effects.stream()
                .filter(LockEffect.Granted.class::isInstance)
                .map(effect -> ((LockEffect.Granted) effect).token())
                .toList();
    }

    @Test
    void appliesEachCommandOnceAndInOrder() {
        begin();
        List<LockCommand> all = locks(1, 1, "r", "s", "t");
        table.apply(1, entry(1, 1, commands(1, 1, 3, all.subList(2, 4))));
        assertThat(held()).isEmpty();
        table.apply(1, entry(1, 2, commands(1, 1, 1, all.subList(0, 2))));
        assertThat(held()).containsExactly("r");
        table.apply(1, entry(1, 3, commands(1, 1, 1, all)));
        assertThat(held()).containsExactly("r", "s", "t");
        assertThat(table.node("a").lastCommand).isEqualTo(4);
    }

    @Test
    void ignoresEntryProposedInPreviousTerm() {
        begin();
        byte[] old = entry(1, 1, commands(1, 1, 1, locks(1, 1, "r")));
        table.apply(2, old);
        table.apply(2, start(2));
        table.apply(2, old);
        assertThat(held()).isEmpty();
        table.apply(2, start(2));
        table.apply(2, entry(2, 1, commands(1, 1, 1, locks(1, 1, "r"))));
        assertThat(held()).containsExactly("r");
    }

    @Test
    void releasesLocksOfNodeExactlyWhenItsLeaseRunsOut() {
        begin();
        table.apply(1, entry(1, 1, commands(1, 1, 1, locks(1, 1, "r"))));
        assertThat(table.expirations(LEASE - 1, node -> false)).isEmpty();
        table.apply(1, entry(1, LEASE - 1, expire(1, 1)));
        assertThat(held()).containsExactly("r");
        assertThat(table.expirations(LEASE, node -> false)).isNotEmpty();
        table.apply(1, entry(1, LEASE, expire(1, 1)));
        assertThat(held()).isEmpty();
        assertThat(effects)
                .last()
                .isInstanceOfSatisfying(
                        LockEffect.SessionEnded.class,
                        ended -> assertThat(ended.end()).isEqualTo(SessionEnd.NODE_LOST));
    }

    @Test
    void keepsNodeAliveWhenItsHeartbeatArrivesJustAsItsLeaseExpires() {
        begin();
        table.apply(1, entry(1, 1, commands(1, 1, 1, locks(1, 1, "r"))));
        table.apply(1, entry(1, LEASE, renew(1, 1), expire(1, 1), expire(2, 1)));
        assertThat(held()).containsExactly("r");
        assertThat(table.node("a").open).isTrue();
        assertThat(table.node("b").open).isFalse();
    }

    @Test
    void restartsLeaseTimerOfEveryNodeWhenLeaderChanges() {
        begin();
        table.apply(1, entry(1, LEASE - 1, renew(2, 1)));
        table.apply(2, start(2));
        assertThat(table.expirations(LEASE - 1, node -> false)).isEmpty();
        assertThat(table.expirations(LEASE, node -> false)).isNotEmpty();
    }

    @Test
    void doesNotShortenExistingNodeLeasesWhenLeaseDurationIsLowered() {
        begin();
        table.apply(2, start(2, LEASE / 5));
        table.apply(2, entry(2, 1, renew(1, 1)));
        assertThat(table.expirations(LEASE - 1, node -> false)).isEmpty();
        table.apply(3, start(3, LEASE / 5));
        assertThat(table.expirations(LEASE - 2, node -> false)).isEmpty();
        assertThat(table.expirations(LEASE, node -> false)).isNotEmpty();
    }

    @Test
    void nodeLosesItsLocksWhenItRejoinsCluster() {
        begin();
        table.apply(1, entry(1, 1, commands(1, 1, 1, locks(1, 1, "r"))));
        table.apply(1, entry(1, 2, open("a", 1), open("a", 3)));
        assertThat(held()).containsExactly("r");
        table.apply(1, entry(1, 3, open("a", 2)));
        assertThat(held()).isEmpty();
        table.apply(1, entry(1, 4, commands(1, 1, 3, locks(1, 2, "s")), commands(1, 2, 1, locks(1, 2, "t"))));
        assertThat(held()).containsExactly("t");
    }

    @Test
    void snapshotIncludesNodesAndTheirMembershipLeases() {
        begin();
        table.apply(1, entry(1, 1, commands(1, 1, 1, locks(1, 1, "r"))));
        ClusterState restored = ClusterState.restore(table.segments(), (command, itsEffects) -> {});
        byte[] next = entry(1, LEASE, renew(2, 1), expire(1, 1));
        restored.apply(1, next);
        table.apply(1, next);
        assertThat(TableReplica.checksum(restored.segments())).isEqualTo(TableReplica.checksum(table.segments()));
        assertThat(held()).isEmpty();
    }

    @Test
    void ignoresRemovalOfNodeWhoseMembershipLeaseIsStillValid() {
        begin();
        table.apply(1, entry(1, 1, commands(1, 1, 1, locks(1, 1, "r"))));
        table.apply(1, entry(1, LEASE - 1, bar("a", "ada: old")));
        assertThat(held()).containsExactly("r");
        assertThat(table.removal("a")).isEmpty();
        table.apply(1, entry(1, LEASE, bar("a", "ada: old"), open("a", 2)));
        assertThat(held()).isEmpty();
        assertThat(table.node("a").open).isFalse();
        ClusterState restored = ClusterState.restore(table.segments(), (command, itsEffects) -> {});
        assertThat(restored.removal("a")).isEqualTo("ada: old");
        assertThat(restored.removal("b")).isEmpty();
        table.apply(1, entry(1, LEASE, bar("a", ""), open("a", 2)));
        assertThat(table.removal("a")).isEmpty();
        assertThat(table.node("a").open).isTrue();
    }

    /** Starts a cluster at this table level, in which a client of node "a" holds "r". */
    private void beginWithHolder(int level) {
        begin();
        for (int next = 3; next <= level; next++) {
            table.apply(1, entry(1, 0, raise(next)));
        }
        table.apply(1, entry(1, 1, commands(1, 1, 1, locks(1, 1, "r"))));
    }

    private void requireReleaseAt(long term, long elapsedMicros, String name) {
        table.apply(term, entry(term, elapsedMicros - 1));
        assertThat(held()).contains(name);
        table.apply(term, entry(term, elapsedMicros));
        assertThat(held()).doesNotContain(name);
    }

    @Test
    void keepsLocksOfExpiredNodeForGracePeriod() {
        beginWithHolder(5);
        table.apply(1, entry(1, LEASE, expire(1, 1)));
        assertThat(table.nextDeadlineMicros(WALL + LEASE, LEASE)).isEqualTo(WALL + LEASE + GRACE);
        requireReleaseAt(1, LEASE + GRACE, "r");
    }

    @Test
    void keepsLocksOfBarredNodeForGracePeriod() {
        beginWithHolder(5);
        table.apply(1, entry(1, LEASE, bar("a", "ada: old")));
        requireReleaseAt(1, LEASE + GRACE, "r");
    }

    @Test
    void releasesLocksOfExpiredNodeAtOnceAtTableLevel4() {
        beginWithHolder(4);
        table.apply(1, entry(1, LEASE, expire(1, 1)));
        assertThat(held()).isEmpty();
    }

    @Test
    void withdrawsWaitersOfLostNodeWithoutGrantingAny() {
        beginWithHolder(5);
        table.apply(
                1,
                entry(
                        1,
                        2,
                        commands(2, 1, 1, locks(2, 1, LockMode.PR, "s")),
                        commands(1, 1, 3, locks(1, 2, "t", "s"))));
        // Readers overtake the writer only a limited number of times, so the last ones wait behind it.
        int readers = 100;
        for (int i = 0; i < readers; i++) {
            table.apply(1, entry(1, 3, commands(1, 1, 6 + 2 * i, locks(1, 3 + i, LockMode.PR, "s"))));
        }
        table.apply(1, entry(1, 4, commands(2, 1, 3, locks(2, 2, LockMode.PR, "s"))));
        effects.clear();
        table.apply(1, entry(1, LEASE, expire(1, 1)));
        assertThat(effects)
                .filteredOn(LockEffect.Granted.class::isInstance)
                .map(grant -> grant.session().nodeId())
                .containsExactly(2);
        assertThat(WholeTable.view(table.locks()).resources())
                .allMatch(resource -> resource.waiters().isEmpty());
        assertThat(table.locks().hasSessions(1, 2 + readers, 2 + readers)).isFalse();
        requireReleaseAt(1, LEASE + GRACE, "t");
    }

    @Test
    void schedulesNoReleaseWhenLostNodeHoldsNothing() {
        beginWithHolder(5);
        table.apply(1, entry(1, LEASE, commands(2, 1, 1, locks(2, 1, "r")), expire(2, 1)));
        assertThat(table.nextDeadlineMicros(WALL + LEASE, LEASE)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void givesEachEpochItsOwnGracePeriodWhenNodeRestarts() {
        beginWithHolder(5);
        table.apply(1, entry(1, 10, open("a", 2), commands(1, 2, 1, locks(1, 2, "s"))));
        table.apply(1, entry(1, 20, open("a", 3), commands(1, 3, 1, locks(1, 3, "t"))));
        requireReleaseAt(1, 10 + GRACE, "r");
        requireReleaseAt(1, 20 + GRACE, "s");
        assertThat(held()).containsExactly("t");
    }

    @Test
    void givesDisconnectedClientsTimeToStopWhenNodeShutsDown() {
        beginWithHolder(5);
        table.apply(1, entry(1, 10, close(1, 1), open("a", 2)));
        requireReleaseAt(1, 10 + 7_000_000, "r");
    }

    @Test
    void keepsGracePeriodOfEarlierEpochWhenNodeShutsDown() {
        beginWithHolder(5);
        table.apply(1, entry(1, 10, open("a", 2), commands(1, 2, 1, locks(1, 2, "s")), close(1, 1)));
        table.apply(1, entry(1, 20, close(1, 2), open("a", 3)));
        requireReleaseAt(1, 10 + GRACE, "r");
        assertThat(held()).isEmpty();
    }

    @Test
    void continuesGracePeriodUnderLeaderWithAnotherWallClock() {
        beginWithHolder(5);
        table.apply(1, entry(1, 10, open("a", 2)));
        table.apply(1, entry(1, 10 + LEASE));
        table.apply(2, start(2, LEASE, WALL + 10 * GRACE));
        requireReleaseAt(2, GRACE - LEASE, "r");
    }

    @Test
    void snapshotIncludesPendingReleases() {
        beginWithHolder(5);
        table.apply(1, entry(1, 10, lossGrace(100), open("a", 2)));
        ClusterState restored = ClusterState.restore(table.segments(), (command, itsEffects) -> {});
        restored.apply(1, entry(1, 109));
        assertThat(restored.locks().hasSessions(1, 1, 1)).isTrue();
        restored.apply(1, entry(1, 110));
        requireReleaseAt(1, 110, "r");
        assertThat(TableReplica.checksum(restored.segments())).isEqualTo(TableReplica.checksum(table.segments()));
    }

    @Test
    void rejectsGracePeriodSentByFollower() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MessageValidator.isUrgent(lossGrace(0)))
                .withMessageContaining("only the leader");
    }

    @Test
    void canRemoveNodeThatHasNeverServedClients() {
        begin();
        table.apply(1, entry(1, 1, bar("c", "ada: new"), open("c", 1)));
        assertThat(table.removal("c")).isEqualTo("ada: new");
        assertThat(table.node("c").open).isFalse();
    }

    @Test
    void rejectsNodeRemovalSentByFollower() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MessageValidator.isUrgent(bar("a", "")))
                .withMessageContaining("only the leader");
    }

    @Test
    void doesNotLetFollowerRaiseLockTableVersion() {
        byte[] message = commands(1, 1, 1, List.of(new LockCommand.RaiseLevel(LockTable.NEWEST_LEVEL, 0)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MessageValidator.isUrgent(message))
                .withMessageContaining("only the leader");
    }

    @Test
    void rejectsRaftLogEntryWithUnknownVersionOrOperation() {
        begin();
        byte[] laterVersion = entry(1, 1);
        laterVersion[0] = 6;
        assertThatIllegalArgumentException()
                .isThrownBy(() -> table.apply(1, laterVersion))
                .withMessageContaining("version 3");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> table.apply(1, entry(1, 1, new byte[] {99})))
                .withMessageContaining("kind 99");
    }

    /** Gives a lease two locks with a keep time of 50 minutes and a hold time of one hour, and releases the first. */
    private void beginWithKeptLock(int level) {
        beginWithHolder(level);
        LockTimes times = new LockTimes(0, 60 * MINUTE, 50 * MINUTE);
        table.apply(
                1,
                entry(
                        1,
                        1,
                        commands(
                                2,
                                1,
                                1,
                                List.of(
                                        new LeaseCommand.Open(
                                                KEY, 0, new SessionInfo("test", "nowhere", null, 0), MINUTE),
                                        new LeaseCommand.Acquire(
                                                KEY,
                                                1,
                                                0,
                                                new AcquireRequest(
                                                        ResourceName.of("kept"), LockMode.EX, 0, false, true, 0),
                                                times),
                                        new LeaseCommand.Acquire(
                                                KEY,
                                                2,
                                                0,
                                                new AcquireRequest(
                                                        ResourceName.of("running"), LockMode.EX, 0, false, true, 0),
                                                times),
                                        new LeaseCommand.Release(KEY, 1, 0, false)))));
    }

    @Test
    void keepTimeCountsOutageAndEndsDuringGracePeriodOfElection() {
        beginWithKeptLock(5);
        table.apply(2, start(2, LEASE, WALL + 1 + 50 * MINUTE - LEASE / 2));
        requireReleaseAt(2, LEASE / 2, "kept");
    }

    @Test
    void clockThatIsYearsAheadEndsNoLockOfLiveHolder() {
        beginWithKeptLock(5);
        table.apply(2, start(2, LEASE, WALL + 1_000_000 * MINUTE));
        table.apply(2, entry(2, 2 * LEASE));
        assertThat(held()).containsExactly("r", "running");
        table.apply(2, entry(2, 2 * LEASE, commands(2, 1, 5, List.of(new LeaseCommand.Release(KEY, 2, 0, false)))));
        assertThat(held())
                .as("the outage also counts for a lock that is released later")
                .containsExactly("r");
    }

    @Test
    void keepTimeStandsStillDuringOutageBelowTableLevel5() {
        beginWithKeptLock(4);
        table.apply(2, start(2, LEASE, WALL + 60 * MINUTE));
        requireReleaseAt(2, 50 * MINUTE, "kept");
    }
}
