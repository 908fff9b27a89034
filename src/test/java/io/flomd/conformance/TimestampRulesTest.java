package io.flomd.conformance;

import static io.flomd.testing.Answers.BUSY;
import static io.flomd.testing.Answers.ENQUEUED;
import static io.flomd.testing.Answers.GRANTED;
import static io.flomd.testing.Answers.GRANTED_LATER;
import static io.flomd.testing.Answers.IMPOSSIBLE;
import static io.flomd.testing.Answers.IMPOSSIBLE_LATER;
import static io.flomd.testing.Answers.INVALID_NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.EngineClock;
import io.flomd.engine.SlewingClock;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.testing.TestLimits;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the rules LK-9xx: timestamp resources. Each test has its own server, because a server's time never moves
 * backwards.
 */
class TimestampRulesTest extends ServerUnderTest {
    private static final long HOUR = 3600 * SECOND;

    private TestServer fresh;

    @BeforeEach
    void startFreshServer() {
        nowMicros.set(START_MICROS);
        fresh = ownServer("UTC");
    }

    @Override
    TestServer server() {
        return fresh;
    }

    @Test
    @Rule("LK-901")
    void formatsTimeOfGrantWithStrftimePatternInServerTimeZone() {
        TestServer rome = ownServer("Europe/Rome");
        nowMicros.set(micros("2026-07-05T06:07:08.000009Z"));
        assertThat(peer(rome).lock("_t_%Y%m%dT%H:%M:%S.%b.%Z[1]")).isEqualTo(GRANTED + " 20260705T08:07:08.Jul.CEST");
        assertThat(peer(rome).lock("_t_%j.%I%p.%y.%s[1]")).isEqualTo(GRANTED + " 186.08AM.26.1783231628");
    }

    @Test
    @Rule("LK-902")
    void truncatesFractionalSecondsToRequestedDigits() {
        nowMicros.set(micros("2026-07-05T06:07:08.129999Z"));
        assertThat(peer().lock("_t_#f[1]")).isEqualTo(GRANTED + " .1");
        assertThat(peer().lock("_t_%S#fff[1]")).isEqualTo(GRANTED + " 08.129");
        assertThat(peer().lock("_t_%S#ffffffff[1]")).isEqualTo(GRANTED + " 08.129999ff");
        assertThat(peer().lock("_t_%S#x[1]")).isEqualTo(GRANTED + " 08#x");
    }

    @Test
    @Rule("LK-903")
    void formatDeterminesTimestampResolution() {
        buckets("%s#ffffff", 1);
        buckets("%s#fff", 1000);
        buckets("%s#f", 100_000);
        buckets("%c", SECOND);
        buckets("%F%R", 60 * SECOND);
        buckets("%F%I%p", HOUR);
        // Format codes are found by a plain text search, so the "%S" in "%%S" also counts as seconds.
        buckets("%s%%S", SECOND);
    }

    @Test
    @Rule("LK-904")
    void limitsConcurrentHoldersToResourceCapacity() {
        Peer one = peer();
        assertThat(one.lock("_t_%s[1]")).startsWith(GRANTED + " ");
        pass(10 * SECOND);
        assertThat(peer().tryLock("_t_%s[1]")).isEqualTo(BUSY);
        one.release("_t_%s[1]");
        assertThat(peer().tryLock("_t_%s[1]")).startsWith(GRANTED + " ");
        assertThat(peer().tryLock("_t_%s[0]")).isEqualTo(BUSY);
    }

    @Test
    @Rule("LK-905")
    void waitersReceiveDistinctTimestampsInRequestOrder() {
        TestServer real = closeAfterTest(new TestServer(
                TestServer.settings("127.0.0.1"),
                EngineClock.WALL,
                LockLimits.INITIAL,
                ZoneOffset.UTC,
                (command, effects) -> {}));
        List<Peer> peers = new ArrayList<>();
        List<String> elements = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Peer peer = peer(real);
            peer.client.send(Peer.request("_t_%s#f[9]", Peer.EX));
            elements.add(peer.next());
            peers.add(peer);
        }
        for (int i = 0; i < 4; i++) {
            String answer = elements.get(i);
            elements.set(i, answer.equals(ENQUEUED) ? peers.get(i).next().substring(5) : answer.substring(5));
        }
        assertThat(elements).isSorted().doesNotHaveDuplicates().allMatch(element -> element.matches("\\d+\\.\\d"));
    }

    @Test
    @Rule("LK-906")
    void waiterGetsNextTimestampAfterLockIsReleased() {
        Peer holder = peer();
        Peer waiter = peer();
        nowMicros.set(micros("2026-07-05T06:07:08.100000Z"));
        assertThat(holder.lock("_t_%S.x[1]")).isEqualTo(GRANTED + " 08.x");
        assertThat(waiter.lock("_t_%S.x[1]")).isEqualTo(ENQUEUED);
        holder.release("_t_%S.x[1]");
        pass(900_000 - 1);
        waiter.assertNoPendingMessage();
        pass(1);
        assertThat(waiter.next()).isEqualTo(GRANTED_LATER + " 09.x");
    }

    @Test
    @Rule("LK-907")
    void rejectsTimestampFormatCoarserThanOneHour() {
        for (String name : new String[] {"_t_%d[1]", "_t_S[1]", "_t_%Y%m%d[1]", "_t_#[1]"}) {
            Peer peer = peer();
            assertThat(peer.lock(name)).as(name).isEqualTo(INVALID_NAME);
            assertThat(peer.next()).isEqualTo(Peer.END);
        }
    }

    @Test
    @Rule("LK-913")
    void rejectsFormatThatProducesOverlongTimestamps() {
        assertThat(peer().lock("_t_%S" + "x".repeat(390) + "[1]")).startsWith(GRANTED + " ");
        for (String format : new String[] {"%S" + "x".repeat(400), "%S".repeat(65)}) {
            Peer peer = peer();
            assertThat(peer.lock("_t_" + format + "[1]")).as(format).isEqualTo(INVALID_NAME);
            assertThat(peer.next()).isEqualTo(Peer.END);
        }
    }

    @Test
    @Rule("LK-908")
    void neverIssuesSameTimestampTwiceWhileResourceExists() {
        Peer peer = peer();
        List<String> elements = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            elements.add(peer.lock("_t_%S[100]"));
            pass(SECOND);
        }
        assertThat(elements).doesNotHaveDuplicates().allMatch(element -> element.startsWith(GRANTED + " "));
        Peer late = peer();
        assertThat(late.lock("_t_%S[100]")).isEqualTo(IMPOSSIBLE);
        late.leave();
        peer.leave();
        pass(2 * SECOND);
        assertThat(peer().lock("_t_%S[100]")).startsWith(GRANTED + " ");
    }

    @Test
    @Rule("LK-909")
    void refusesWaitingRequestWhenResourceRunsOutOfUniqueTimestamps() {
        TestServer server = closeAfterTest(new TestServer(
                TestServer.settings("127.0.0.1"),
                nowMicros::get,
                TestLimits.of(10, 10, 100, 16, 2),
                ZoneOffset.UTC,
                (command, effects) -> {}));
        Peer peer = peer(server);
        assertThat(peer.lock("_t_%S[9]")).startsWith(GRANTED + " ");
        assertThat(peer.lock("_t_%S[9]")).isEqualTo(ENQUEUED);
        Peer late = peer(server);
        assertThat(late.lock("_t_%S[9]")).isEqualTo(ENQUEUED);
        pass(server, SECOND);
        assertThat(peer.next()).startsWith(GRANTED_LATER + " ");
        assertThat(late.next()).isEqualTo(IMPOSSIBLE_LATER);
        assertThat(peer(server).lock("_t_%S[9]")).isEqualTo(IMPOSSIBLE);
    }

    @Test
    @Rule("LK-910")
    void issuesNoDuplicateTimestampWhenDaylightSavingTimeEnds() {
        TestServer rome = ownServer("Europe/Rome");
        nowMicros.set(micros("2026-10-25T00:30:00Z"));
        Peer peer = peer(rome);
        assertThat(peer.lock("_t_%F%H:%M[9]")).isEqualTo(GRANTED + " 2026-10-2502:30");
        pass(rome, HOUR);
        assertThat(peer.tryLock("_t_%F%H:%M[9]")).isEqualTo(BUSY);
        pass(rome, 60 * SECOND);
        assertThat(peer.tryLock("_t_%F%H:%M[9]")).isEqualTo(GRANTED + " 2026-10-2502:31");
        // If the format includes the UTC offset, values are issued during both occurrences of the repeated hour.
        // Including only the zone's name does not have this effect.
        nowMicros.set(micros("2026-10-25T00:40:00Z"));
        TestServer again = ownServer("Europe/Rome");
        assertThat(peer(again).lock("_t_%F%H:%M%z[9]")).isEqualTo(GRANTED + " 2026-10-2502:40+0200");
        pass(again, HOUR);
        assertThat(peer(again).tryLock("_t_%F%H:%M%z[9]")).isEqualTo(GRANTED + " 2026-10-2502:40+0100");
    }

    @Test
    @Rule("LK-911")
    void issuesNoDuplicateTimestampInTimeZoneWithHalfHourOffset() {
        TestServer kolkata = ownServer("Asia/Kolkata");
        nowMicros.set(micros("2026-07-05T05:40:00Z"));
        Peer peer = peer(kolkata);
        assertThat(peer.lock("_t_%F%H[9]")).isEqualTo(GRANTED + " 2026-07-0511");
        pass(kolkata, 25 * 60 * SECOND);
        assertThat(peer.tryLock("_t_%F%H[9]")).isEqualTo(BUSY);
        pass(kolkata, 30 * 60 * SECOND);
        assertThat(peer.tryLock("_t_%F%H[9]")).isEqualTo(GRANTED + " 2026-07-0512");
    }

    @Test
    @Rule("LK-912")
    void keepsIssuingUniqueTimestampsWhenClockJumps() {
        AtomicLong monotonicMicros = new AtomicLong();
        SlewingClock steady =
                new SlewingClock(nowMicros::get, () -> TimeUnit.MICROSECONDS.toNanos(monotonicMicros.get()));
        TestServer server = closeAfterTest(new TestServer(TestServer.settings("127.0.0.1"), steady, "UTC"));
        Set<String> elements = new HashSet<>();
        for (long jump : new long[] {0, HOUR / 2, -HOUR, HOUR, -HOUR / 2}) {
            nowMicros.addAndGet(jump);
            // While the server's clock is slewing, it runs at 90% speed, so two real seconds are enough for it to reach
            // its next second.
            for (int i = 0; i < 5; i++) {
                monotonicMicros.addAndGet(2 * SECOND);
                nowMicros.addAndGet(2 * SECOND);
                String answer = peer(server).tryLock("_t_%F%T[99]");
                assertThat(answer).startsWith(GRANTED + " ");
                assertThat(elements.add(answer)).as(answer).isTrue();
            }
        }
    }

    @Test
    void issuesNoDuplicateTimestampWhenClockIsSetBack() {
        Peer peer = peer();
        nowMicros.addAndGet(HOUR);
        String first = peer.lock("_t_%F%T[9]");
        assertThat(first).startsWith(GRANTED + " ");
        nowMicros.addAndGet(-HOUR);
        assertThat(peer.tryLock("_t_%F%T[9]")).isEqualTo(BUSY);
        nowMicros.addAndGet(HOUR + SECOND);
        assertThat(peer.tryLock("_t_%F%T[9]")).startsWith(GRANTED + " ").isNotEqualTo(first);
    }

    /**
     * Checks that a lock is granted at the start of an interval, refused at its end, and granted again in the next
     * interval.
     */
    private void buckets(String format, long bucketMicros) {
        String name = "_t_" + format + "[9]";
        long bucket = Math.floorDiv(nowMicros.get(), bucketMicros) + 2;
        nowMicros.set(bucket * bucketMicros);
        Peer peer = peer();
        assertThat(peer.lock(name)).as(name).startsWith(GRANTED + " ");
        nowMicros.addAndGet(bucketMicros - 1);
        assertThat(peer.tryLock(name)).as(name).isEqualTo(BUSY);
        nowMicros.addAndGet(1);
        assertThat(peer.tryLock(name)).as(name).startsWith(GRANTED + " ");
    }

    private static long micros(String instant) {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.parse(instant));
    }
}
