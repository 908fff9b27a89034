package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.collection.DeadlineQueue;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import io.flomd.testing.TestLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the queue with a plain list. */
class WaitQueueTest {
    private static final int TRACES = 500;
    private static final Attachment ATTACHMENT = attachment();
    private static final int MAX_OVERTAKES = 2;
    private static final ApplyContext TURN = new ApplyContext(
            new TableState(LockTable.NEWEST_LEVEL, TestLimits.of(1, 1, 1, MAX_OVERTAKES, 1), TableZone.UTC, 1),
            new DeadlineQueue<>());

    private final Occurrences seen = new Occurrences();

    /** A waiter in the reference list, with the number of times that it has been overtaken. */
    private record Waiting(Claim claim, int demand, int[] overtakes) {}

    @ParameterizedTest
    @EnumSource
    void behavesLikePlainListUnderRandomOperations(Demand demand) {
        Seeds.checkEach(TRACES, random -> compare(demand, random));
        seen.require("a waiter that fits", "an overtaken barrier");
    }

    @Test
    void findsFirstWaiterThatFitsAvailablePermits() {
        WaitQueue queue = new WaitQueue(Demand.UNITS);
        add(queue, claim(1), 5);
        add(queue, claim(2), 3);
        add(queue, claim(3), Integer.MAX_VALUE);
        add(queue, claim(4), 0);
        assertThat(arrival(queue.firstFit(5))).isEqualTo(1);
        assertThat(arrival(queue.firstFit(4))).isEqualTo(2);
        assertThat(arrival(queue.firstFit(2))).isEqualTo(4);
        assertThat(arrival(queue.firstFit(0))).isEqualTo(4);
        assertThat(arrival(queue.firstFit(Integer.MAX_VALUE))).isEqualTo(1);
    }

    @Test
    void findsFirstWaiterThatRequestsOneOfTheGivenLockModes() {
        WaitQueue queue = new WaitQueue(Demand.MODES);
        add(queue, claim(1), LockMode.EX.bit());
        add(queue, claim(2), LockMode.PR.bit());
        assertThat(arrival(queue.firstFit(LockMode.PR.bit() | LockMode.CR.bit())))
                .isEqualTo(2);
        assertThat(queue.firstFit(LockMode.CR.bit())).isNull();
        assertThat(queue.firstFit(0)).isNull();
    }

    @Test
    void throwsWhenWaiterIsRemovedTwice() {
        WaitQueue queue = new WaitQueue(Demand.UNITS);
        Claim waiter = claim(1);
        add(queue, waiter, 1);
        queue.remove(waiter);
        assertThat(queue.isEmpty()).isTrue();
        assertThatThrownBy(() -> queue.remove(waiter)).isInstanceOf(IllegalStateException.class);
    }

    private void compare(Demand demand, Random random) {
        WaitQueue queue = new WaitQueue(demand);
        List<Waiting> list = new ArrayList<>();
        int most = 1 + random.nextInt(60);
        long arrival = 0;
        for (int step = 0; step < 200; step++) {
            int dice = random.nextInt(10);
            if (dice < 4 && list.size() < most) {
                Claim claim = claim(arrival++);
                claim.prioritize(Math.max(0, random.nextInt(12) - 9));
                int demanded = demand == Demand.MODES ? 1 << random.nextInt(6) : random.nextInt(5);
                add(queue, claim, demanded);
                list.add(new Waiting(claim, demanded, new int[1]));
                list.sort(Comparator.comparingLong(waiting -> waiting.claim.order));
            } else if (dice == 4 && random.nextInt(4) == 0) {
                prioritizeSome(queue, list, random);
            } else if (dice < 7 && !list.isEmpty()) {
                queue.remove(list.remove(random.nextInt(list.size())).claim);
            } else {
                // The overtaking request is not in the queue itself, and overtakes all waiters that arrived before it.
                long overtaker = random.nextInt((int) arrival + 1);
                queue.overtake(overtaker);
                list.stream()
                        .filter(waiting -> waiting.claim.order < overtaker)
                        .forEach(waiting -> waiting.overtakes[0]++);
            }
            check(demand, queue, list, random);
        }
    }

    /** Removes some waiters from the queue, and adds them again in one batch with the highest priority. */
    private static void prioritizeSome(WaitQueue queue, List<Waiting> list, Random random) {
        List<Waiting> some = list.stream().filter(any -> random.nextBoolean()).toList();
        if (!some.isEmpty()) {
            Map<Claim, Integer> demands = new HashMap<>();
            some.forEach(waiting -> demands.put(waiting.claim, waiting.demand));
            demands.keySet().forEach(queue::remove);
            demands.keySet().forEach(claim -> claim.prioritize(3));
            list.sort(Comparator.comparingLong(waiting -> waiting.claim.order));
            queue.add(
                    list.stream()
                            .map(Waiting::claim)
                            .filter(demands::containsKey)
                            .toList(),
                    demands::get);
        }
    }

    private static void add(WaitQueue queue, Claim claim, int demanded) {
        queue.add(List.of(claim), any -> demanded);
    }

    private void check(Demand demand, WaitQueue queue, List<Waiting> list, Random random) {
        assertThat(queue.size()).isEqualTo(list.size());
        assertThat(queue.first()).isSameAs(list.isEmpty() ? null : list.get(0).claim);
        assertThat(queue.hasBarrier(TURN)).isEqualTo(!list.isEmpty() && isBarrier(list.get(0)));
        List<Claim> claims = new ArrayList<>();
        queue.forEach(claims::add);
        assertThat(claims).isEqualTo(list.stream().map(Waiting::claim).toList());
        for (Waiting waiting : list) {
            if (!waiting.claim.hasPriority()) {
                assertThat(queue.overtakesOf(waiting.claim)).isEqualTo(waiting.overtakes[0]);
            }
        }
        int offer = demand == Demand.MODES ? random.nextInt(64) : random.nextInt(6);
        Claim expected = list.stream()
                .filter(waiting -> demand == Demand.MODES ? (waiting.demand & offer) != 0 : waiting.demand <= offer)
                .map(Waiting::claim)
                .findFirst()
                .orElse(null);
        assertThat(queue.firstFit(offer)).isSameAs(expected);
        Claim unmet = list.stream()
                .filter(WaitQueueTest::isBarrier)
                .filter(waiting -> demand == Demand.MODES ? (waiting.demand & offer) == 0 : waiting.demand > offer)
                .map(Waiting::claim)
                .findFirst()
                .orElse(null);
        assertThat(queue.firstBarrier(TURN, offer)).isSameAs(unmet);
        seen.noteIf(expected != null, "a waiter that fits");
        seen.noteIf(unmet != null && !unmet.hasPriority(), "an overtaken barrier");
    }

    private static boolean isBarrier(Waiting waiting) {
        return waiting.claim.hasPriority() || waiting.overtakes[0] >= MAX_OVERTAKES;
    }

    private static long arrival(Claim claim) {
        return claim.arrival;
    }

    private static Claim claim(long arrival) {
        return new Claim(ATTACHMENT, arrival, ATTACHMENT.resource.name, LockMode.EX, 0, 0, arrival);
    }

    private static Attachment attachment() {
        Session session = new Session(new SessionId(0, 1), new SessionInfo("", "", null, 0), new LiveCounts());
        return new Attachment(session, new SimpleResource(ResourceName.of("a"), 0, 0));
    }
}
