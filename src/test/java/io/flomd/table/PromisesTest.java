package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.table.model.Absence;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.CompoundTraces;
import io.flomd.testing.LeaseTraces;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import io.flomd.testing.Trace;
import io.flomd.testing.Wish;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the lock table honours promises. The table is restored from a snapshot before every command. */
class PromisesTest {
    private static final long SECOND = 1_000_000;
    private static final long GRACE = 300 * SECOND;
    private static final long BOOT = 77;
    private static final SessionInfo INFO = new SessionInfo("tcp", "client", null, 0);
    private static final LeaseKey KEY = new LeaseKey(1 << 10, 1);
    private static final LeaseKey OTHER = new LeaseKey(2 << 10, 2);

    private final Occurrences seen = new Occurrences();

    private LockTable table = new LockTable(LockLimits.INITIAL.with(TableLimit.LEASES, 10), TableZone.UTC, 1);
    private long sessions;

    private List<LockEffect> apply(LockCommand command) {
        table = WholeTable.restore(WholeTable.snapshot(table));
        return table.apply(CommandCodec.read(CommandCodec.write(command)));
    }

    private void at(long micros) {
        apply(new LockCommand.Tick(0, micros, true));
    }

    private SessionId open() {
        SessionId id = new SessionId(1, ++sessions);
        apply(new LockCommand.OpenSession(id, 0, INFO));
        return id;
    }

    private static List<LockView.Holder> holders(LockTable table) {
        return WholeTable.view(table).resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .toList();
    }

    private void suspendHolder(String... locks) {
        SessionId id = open();
        apply(new LockCommand.Acquire(id, 1, 0, Wish.of(locks).request()));
        assertThat(apply(new LockCommand.MakePromise(id, 0, KEY, GRACE)))
                .contains(new LockEffect.Promised(id, 1, GRACE));
    }

    private boolean resumes(SessionId id, LeaseKey key, long attempt) {
        return apply(new LockCommand.Resume(id, 1, 0, key, 1, attempt)).contains(new LockEffect.Resumed(id, null));
    }

    private void lease(LeaseKey key, long ttl) {
        apply(new LeaseCommand.Open(key, 0, INFO, ttl));
        apply(new LeaseCommand.Acquire(key, 1, 0, Wish.of("/job").request(), LockTimes.NONE));
    }

    private long promise(LeaseKey key) {
        apply(new LockCommand.MakePromise(key.session(), 0, key, GRACE));
        return table.promiseTo(key.session());
    }

    private void assertFreeExactlyAt(long micros) {
        at(micros - 1);
        assertThat(holders(table)).isNotEmpty();
        at(micros);
        assertThat(holders(table)).isEmpty();
        assertThat(table.absence()).isEqualTo(new Absence(0, 0));
    }

    @Test
    void absentConnectionOutlivesItsNodeAndARecovery() {
        suspendHolder("/job");
        apply(new LockCommand.LoseNode(1, sessions, 0));
        apply(new LockCommand.Recover(0));
        at(SECOND);
        assertThat(table.absence()).isEqualTo(new Absence(1, GRACE - SECOND));
        assertFreeExactlyAt(GRACE);
    }

    @Test
    void connectionEndsWithItsClientOnlyAfterConfirmation() {
        suspendHolder("/job");
        long token = holders(table).get(0).token();
        SessionId unanswered = open();
        assertThat(resumes(unanswered, KEY, 1)).isTrue();
        apply(new LockCommand.CloseSession(unanswered, 3, 0));
        SessionId next = open();
        assertThat(resumes(next, KEY, 2)).isTrue();
        assertThat(holders(table)).extracting(LockView.Holder::token).containsExactly(token);
        apply(new LockCommand.EndPromise(next, 0, 1));
        apply(new LockCommand.CloseSession(next, 3, 0));
        assertThat(holders(table)).isEmpty();
    }

    @Test
    void refusesWrongSecretAndLateAttempt() {
        suspendHolder("/job");
        assertThat(resumes(open(), OTHER, 1)).isFalse();
        SessionId newer = open();
        assertThat(resumes(newer, KEY, 3)).isTrue();
        assertThat(resumes(open(), KEY, 2)).isFalse();
        at(2 * GRACE);
        assertThat(holders(table)).extracting(LockView.Holder::session).containsExactly(newer);
    }

    @Test
    void revocationPreventsResumptionButKeepsTheOtherLocks() {
        suspendHolder("/a", "/b");
        LockView.Holder one = holders(table).get(0);
        apply(new LockCommand.RevokeLock(one.session(), one.name(), one.request(), 0, "test"));
        assertThat(resumes(open(), KEY, 1)).isFalse();
        assertFreeExactlyAt(GRACE);
    }

    @Test
    void leaseKeepsGraceTimeAfterRenewalAndLateConfirmation() {
        lease(KEY, 30 * SECOND);
        long first = promise(KEY);
        promise(KEY);
        at(100 * SECOND);
        apply(new LockCommand.EndPromise(KEY.session(), 0, first));
        apply(new LeaseCommand.Renew(KEY, 0));
        assertFreeExactlyAt(100 * SECOND + GRACE);
    }

    @Test
    void confirmationRestoresTimeToLive() {
        lease(KEY, 30 * SECOND);
        apply(new LockCommand.EndPromise(KEY.session(), 0, promise(KEY)));
        assertFreeExactlyAt(30 * SECOND);
    }

    @Test
    void promiseNeverShortensLease() {
        lease(KEY, 2 * GRACE);
        promise(KEY);
        assertFreeExactlyAt(2 * GRACE);
    }

    @Test
    void recoveryKeepsLockOfPromisedLease() {
        lease(KEY, 30 * SECOND);
        promise(KEY);
        apply(new LockCommand.Recover(0));
        assertFreeExactlyAt(GRACE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waiterKeepsItsPlaceOnlyIfItReturnsBeforeItsTurn(boolean returns) {
        lease(OTHER, GRACE);
        lease(KEY, GRACE);
        SessionId later = open();
        apply(new LockCommand.Acquire(later, 1, 0, Wish.of("/job").request()));
        promise(KEY);
        if (returns) {
            apply(new LeaseCommand.Renew(KEY, 0));
        }
        apply(new LeaseCommand.End(OTHER, 0));
        assertThat(holders(table))
                .extracting(LockView.Holder::session)
                .containsExactly(returns ? KEY.session() : later);
    }

    private void promiseIn(long boot, SessionId session) {
        apply(new LockCommand.MakePromise(session, 0, KEY, GRACE, boot));
    }

    private void endBoot(long boot) {
        table.promiseEndsOf(boot).forEach(this::apply);
    }

    @ParameterizedTest
    @CsvSource({"77, 77, 5, 35", "77, 77, 290, 300", "78, 77, 5, 300", "0, 77, 5, 300", "0, 0, 5, 300"})
    void connectionGetsItsTimeoutOnlyWhenItsOwnBootEnds(long reported, long ended, long second, long freeSecond) {
        SessionId id = open();
        apply(new LockCommand.Acquire(id, 1, 0, Wish.of("/job").request()));
        promiseIn(reported, id);
        at(second * SECOND);
        endBoot(ended);
        assertFreeExactlyAt(freeSecond * SECOND);
    }

    /** The last case is a reservation, whose time to live exceeds the grace time. */
    @ParameterizedTest
    @CsvSource({"20, 5, 20", "20, 100, 120", "20, 290, 300", "3600, 5, 3600"})
    void leaseGetsItsTimeToLiveWhenItsBootEnds(long ttlSeconds, long second, long freeSecond) {
        lease(KEY, ttlSeconds * SECOND);
        promiseIn(BOOT, KEY.session());
        at(second * SECOND);
        endBoot(BOOT);
        assertFreeExactlyAt(freeSecond * SECOND);
    }

    @Test
    void keepTimeOutlastsTheEndOfABoot() {
        apply(new LeaseCommand.Open(KEY, 0, INFO, SECOND));
        apply(new LeaseCommand.Acquire(KEY, 1, 0, Wish.of("/job").request(), new LockTimes(0, 0, 100 * SECOND)));
        promiseIn(BOOT, KEY.session());
        endBoot(BOOT);
        assertFreeExactlyAt(100 * SECOND);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, BOOT + 1})
    void leaseKeepsPromiseThatAnotherHostShares(long other) {
        lease(KEY, SECOND);
        promiseIn(BOOT, KEY.session());
        promiseIn(other, KEY.session());
        promiseIn(BOOT, KEY.session());
        apply(new LockCommand.EndPromise(KEY.session(), 0, Long.MAX_VALUE, BOOT));
        endBoot(other);
        assertFreeExactlyAt(GRACE);
    }

    @Test
    void leaseCanBeRenewedAndPromisedAgainAfterItsBootEnds() {
        lease(KEY, 20 * SECOND);
        promiseIn(BOOT, KEY.session());
        endBoot(BOOT);
        at(19 * SECOND);
        apply(new LeaseCommand.Renew(KEY, 0));
        at(38 * SECOND);
        promiseIn(BOOT + 1, KEY.session());
        assertFreeExactlyAt(38 * SECOND + GRACE);
    }

    @Test
    void waiterOfAnEndedBootIsNotGranted() {
        lease(OTHER, GRACE);
        lease(KEY, GRACE);
        promiseIn(BOOT, KEY.session());
        endBoot(BOOT);
        apply(new LeaseCommand.End(OTHER, 0));
        assertThat(holders(table)).isEmpty();
    }

    /** Adds promises and resumptions to random traces with every kind of resource and option. */
    @Test
    void absentSessionsGetNothingAndBlockNoWaiterInRandomTraces() {
        Seeds.checkEach(200, random -> {
            Trace trace = random.nextBoolean() ? CompoundTraces.of(random) : LeaseTraces.withOptions(random);
            LockTable original = trace.newTable();
            table = trace.newTable();
            List<LockCommand> resumptions = new ArrayList<>();
            for (LockCommand command : trace.commands()) {
                check(original, command);
                if (random.nextInt(12) == 0) {
                    promiseAfter(command, original, resumptions, random);
                } else if (!resumptions.isEmpty() && random.nextInt(6) == 0) {
                    check(original, resumptions.remove(0));
                }
            }
        });
        seen.require("a promise to a lease", "a promise to a connection", "a resumption", Occurrences.LATE_GRANT);
    }

    private void promiseAfter(LockCommand command, LockTable original, List<LockCommand> resumptions, Random random) {
        long grace = 1 + random.nextLong(20 * SECOND);
        if (command instanceof LeaseCommand ofLease) {
            check(original, new LockCommand.MakePromise(ofLease.key().session(), 0, ofLease.key(), grace));
        } else if (command instanceof LockCommand.SessionCommand last) {
            LeaseKey key = new LeaseKey(random.nextLong(), 0);
            check(original, new LockCommand.MakePromise(last.session(), 0, key, grace));
            SessionId next = new SessionId(999, ++sessions);
            resumptions.add(new LockCommand.OpenSession(next, 0, INFO));
            resumptions.add(new LockCommand.Resume(next, 1, 0, key, last.number(), 1));
            resumptions.add(new LockCommand.EndPromise(next, 0, random.nextBoolean() ? last.number() : 0));
            resumptions.add(new LockCommand.CloseSession(next, last.number() + 2, 0));
        }
    }

    private void check(LockTable original, LockCommand command) {
        List<LockEffect> effects = seen.apply(original, command);
        assertThat(apply(command)).as("%s on a restored table", command).isEqualTo(effects);
        for (LockEffect effect : effects) {
            if (effect instanceof LockEffect.Promised promised) {
                seen.note(promised.session().isLease() ? "a promise to a lease" : "a promise to a connection");
            }
            seen.noteIf(effect instanceof LockEffect.Resumed resumed && resumed.refusal() == null, "a resumption");
            Session session = effect instanceof LockEffect.Granted ? original.sessions.get(effect.session()) : null;
            // Deadlines that were due are handled before the promise.
            assertThat(session != null && session.isAbsent() && !(command instanceof LockCommand.MakePromise))
                    .as("%s grants to an absent session", command)
                    .isFalse();
        }
        for (LockView.Resource resource : WholeTable.view(original).resources()) {
            if (resource.name().type().hasModes() && resource.holders().isEmpty() && !original.hasOverdueWork()) {
                assertThat(resource.waiters()).as("waiters for a free resource").isEmpty();
            }
        }
    }
}
