package io.flomd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.LeaseHandle;
import io.flomd.engine.LockSession;
import io.flomd.engine.Validity;
import io.flomd.simulation.ClientConversation.Outcome;
import io.flomd.simulation.ClusterSimulation.Event;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import io.flomd.testing.Wish;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks in simulated time that a pause of the only voter costs no lock, and that the rule ends with a second voter.
 */
class SoleVoterTest {
    private static final SessionInfo INFO = new SessionInfo("test", "nowhere", null, 0);
    private static final AcquireRequest REQUEST = Wish.of("/job").request();
    private static final Duration PAUSE = Duration.ofMinutes(3);
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration MOMENT = Duration.ofSeconds(3);

    private final List<LockEffect> ofWaiter = new ArrayList<>();
    private final Occurrences seen = new Occurrences();

    private ScriptedCluster cluster;
    private ClusterNode server;

    enum Pause {
        DISK,
        PROCESS,
        HOST
    }

    @ParameterizedTest
    @EnumSource
    void keepsHolderAndWaiterThroughPause(Pause pause) {
        start(1);
        LockSession holder = hold();
        addWaiter();

        begin(pause);
        assertThat(cluster.holdsFor(PAUSE, () -> holder.validity() == Validity.VALID))
                .isTrue();
        server.time.thaw();

        assertThat(cluster.holdsFor(PAUSE, () -> holder.validity() == Validity.VALID && !isGranted()))
                .isTrue();
        holder.close();
        cluster.runFor(MOMENT);
        assertThat(isGranted()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void expiresLeaseByTheTimeOutsideThePause(Pause pause) {
        start(1);
        holdWithLease(LockTimes.NONE);
        addWaiter();

        begin(pause);
        cluster.runFor(PAUSE);
        server.time.thaw();

        cluster.runFor(TTL.minus(MOMENT.multipliedBy(3)));
        assertThat(isGranted()).isFalse();
        cluster.runFor(MOMENT.multipliedBy(3));
        assertThat(isGranted()).isTrue();
    }

    /** A longer keep time could make a scheduled job miss its next run. */
    @ParameterizedTest
    @EnumSource(names = {"DISK", "PROCESS"})
    void countsPauseTowardsKeepTime(Pause pause) {
        start(1);
        holdWithLease(new LockTimes(0, 0, PAUSE.plus(TTL).toNanos() / 1_000)).release(1, false);
        addWaiter();

        begin(pause);
        cluster.runFor(PAUSE);
        server.time.thaw();

        cluster.runFor(TTL.minus(MOMENT.multipliedBy(3)));
        assertThat(isGranted()).isFalse();
        cluster.runFor(MOMENT.multipliedBy(4));
        assertThat(isGranted()).isTrue();
    }

    @Test
    void idleServerReportsPausedDiskAndGrantsOnlyWhatItHasStored() {
        start(1);
        assertThat(server.isQuiescent()).isTrue();
        begin(Pause.DISK);
        cluster.runFor(PAUSE.dividedBy(2));
        assertThat(server.engine().status().unready()).isEqualTo("requests are waiting for the disk");

        addWaiter();
        assertThat(isGranted()).isFalse();

        cluster.runFor(PAUSE.dividedBy(2).plus(MOMENT));
        assertThat(isGranted()).isTrue();
        assertThat(server.isReady()).isTrue();
    }

    @Test
    void dropsItsClientsWhenSecondVoterIsPendingDuringPause() {
        start(2);
        while (!server.log().isSoleVoter()) {
            List.of(cluster.nodes).forEach(node -> node.log().changeVotersTowards(1));
            cluster.runFor(MOMENT);
        }
        LockSession holder = hold();
        begin(Pause.DISK);
        assertThat(cluster.holdsFor(TTL, () -> holder.validity() == Validity.VALID))
                .isTrue();

        server.log().changeVotersTowards(2);

        assertThat(holder.validity()).isEqualTo(Validity.UNCONFIRMED);
        cluster.runFor(MOMENT);
        assertThat(holder.validity()).isEqualTo(Validity.OUTDATED);
    }

    @Test
    void locksStaySafeUnderRandomFaultsWhileClusterShrinksToOneVoterAndGrows() {
        Seeds.checkEach(24, random -> {
            ClusterSimulation simulation = new ClusterSimulation(random, 3, -1).changeVoters();
            (random.nextBoolean() ? simulation.withLeases() : simulation.withRareClients()).run(seen);
        });
        seen.require(Outcome.GRANTED_AT_ONCE, Event.LOCK_OF_LEASE, Event.FAULT_OF_SOLE_VOTER);
    }

    @Test
    void distinguishesConsistencyChecksThatBeginDuringOnePause() {
        assertThat(SeededCluster.WITH_CHANGING_VOTERS.apply(156)).isNull();
    }

    private void start(int nodes) {
        cluster = new ScriptedCluster(new Random(1), nodes, LockLimits.INITIAL.with(TableLimit.LEASES, 1));
        server = cluster.nodes[0];
        cluster.start();
        cluster.runFor(ClusterNode.LEASE.multipliedBy(3));
    }

    private void begin(Pause pause) {
        switch (pause) {
            case DISK -> server.log().pauseDisk(PAUSE.toNanos() / 1_000);
            case PROCESS -> server.time.freeze();
            case HOST -> server.time.sleep();
        }
    }

    private LockSession hold() {
        LockSession holder = server.engine().open(INFO, effect -> {});
        holder.acquire(REQUEST);
        cluster.runFor(MOMENT);
        return holder;
    }

    private LeaseHandle holdWithLease(LockTimes times) {
        LeaseHandle lease = server.engine().leaseHandle(new LeaseKey(32, 1), effect -> {});
        lease.open(INFO, TTL);
        lease.acquire(1, REQUEST, times);
        return lease;
    }

    private void addWaiter() {
        server.engine().open(INFO, ofWaiter::add).acquire(REQUEST);
        cluster.runFor(MOMENT);
    }

    private boolean isGranted() {
        return ofWaiter.stream().anyMatch(LockEffect.Granted.class::isInstance);
    }
}
