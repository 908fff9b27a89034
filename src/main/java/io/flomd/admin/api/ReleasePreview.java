package io.flomd.admin.api;

import io.flomd.admin.Claim;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.TableExcerpt;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.RequestView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.ViewQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the revocation of a lock would do now. The preview applies the revocation to a {@linkplain TableExcerpt copy} of
 * the lock table, so it follows the same rules as a real revocation. The lists describe the state after the holder has
 * stopped.
 *
 * @param stopTime the longest stop time that the revocation begins, unless it is immediate
 * @param disconnects whether the server closes the holder's connection
 * @param alsoReleased other locks that end
 * @param granted waiting requests that get a lock, on any resource
 * @param cancelled waiting requests that end without their lock
 * @param holders current holders that keep their locks on the same name, or on a path above or below it
 * @param waiters requests that keep waiting for the same name, or for a path above or below it
 * @param positions current queue position of each waiter, starting at 1
 */
record ReleasePreview(
        Duration stopTime,
        boolean disconnects,
        List<Claim> alsoReleased,
        List<Claim> granted,
        List<Claim> cancelled,
        List<Claim> holders,
        List<Claim> waiters,
        Map<LockView.Holder, Long> positions) {
    /** Maximum number of resources, holders and waiters that are copied. Clients wait while the copy is made. */
    static final int MAX_COPIED = 2_000;

    /**
     * Copies the part of the table that the revocation can affect. Returns null if that exceeds {@link #MAX_COPIED}.
     */
    static @Nullable TableExcerpt copy(LockTable table, LockView.Holder lock) {
        return TableExcerpt.of(table, lock.session(), lock.name(), isConnection(lock.session()), MAX_COPIED);
    }

    private static boolean isConnection(SessionId session) {
        return !session.isLease() && !session.isKept() && !session.isAbsent();
    }

    /**
     * Computes the preview on the copied part of the table. Returns null if the lock was no longer held when the copy
     * was made.
     */
    static @Nullable ReleasePreview of(TableExcerpt excerpt, LockView.Holder lock, long nowMicros) {
        LockTable table = excerpt.restore();
        Contents before = Contents.of(table);
        if (before.holders.stream()
                .noneMatch(holder -> holder.lock().token() == lock.token()
                        && holder.lock().session().equals(lock.session()))) {
            return null;
        }
        // An immediate revocation reaches at once the state that an ordinary one reaches after its stop time.
        Duration stopTime = StopTimes.begunBy(revoke(excerpt.restore(), lock, nowMicros, false));
        // The server disconnects a client whose simple (not compound) lock is revoked. This check must match the
        // behavior of EffectAnswers.
        boolean disconnects = revoke(table, lock, nowMicros, true).stream()
                .anyMatch(effect -> effect instanceof LockEffect.Revoked revoked
                        && revoked.session().equals(lock.session())
                        && isConnection(lock.session()));
        if (disconnects) {
            table.apply(excerpt.closing(nowMicros));
        }
        // The table grants only a limited number of locks per command, so send Tick commands until it has worked
        // through the queue. Each tick grants at least one waiter.
        for (int i = 0; i < MAX_COPIED && table.hasOverdueWork(); i++) {
            table.apply(new LockCommand.Tick(nowMicros));
        }
        return compare(before, Contents.of(table), lock, stopTime, disconnects);
    }

    private static List<LockEffect> revoke(LockTable table, LockView.Holder lock, long nowMicros, boolean immediately) {
        return table.apply(
                new LockCommand.RevokeLock(lock.session(), lock.name(), lock.request(), nowMicros, "", immediately));
    }

    private static ReleasePreview compare(
            Contents before, Contents after, LockView.Holder lock, Duration stopTime, boolean disconnects) {
        Set<Long> tokens = new HashSet<>();
        Set<RequestView.Id> requests = new HashSet<>();
        for (Claim holder : after.holders) {
            tokens.add(holder.lock().token());
            requests.add(holder.requestId());
        }
        after.waiters.forEach(waiter -> requests.add(waiter.requestId()));
        List<Claim> granted = grantedWaiters(before, after);
        // Decide which locks survive the revocation. Comparing fencing tokens is not enough, because two kinds of lock
        // can survive with a new token: a kept child lock that moves to its own name, and a lock of an incomplete
        // compound request that is acquired again.
        Predicate<Claim> continues = holder -> tokens.contains(holder.lock().token())
                || ((holder.lock().session().isKept() || holder.isProvisional())
                        && requests.contains(holder.requestId()));
        Predicate<Claim> isRelated = claim -> WaitGraph.areRelated(claim.lock().name(), lock.name());
        Set<Key> served = new HashSet<>();
        granted.forEach(waiter -> served.add(Key.of(waiter)));
        return new ReleasePreview(
                stopTime,
                disconnects,
                select(
                        before.holders,
                        continues.negate().and(holder -> holder.lock().token() != lock.token())),
                granted,
                select(before.waiters, waiter -> !requests.contains(waiter.requestId())),
                select(after.holders, isRelated.and(holder -> !served.contains(Key.of(holder)))),
                select(after.waiters, isRelated),
                before.positions);
    }

    /** Returns the requests that waited before the revocation and hold their lock after it. */
    private static List<Claim> grantedWaiters(Contents before, Contents after) {
        Map<Key, Claim> held = new HashMap<>();
        after.holders.forEach(holder -> held.put(Key.of(holder), holder));
        List<Claim> granted = new ArrayList<>();
        for (Claim waiter : before.waiters) {
            Claim holder = held.get(Key.of(waiter));
            if (holder != null) {
                granted.add(new Claim(waiter.lock(), waiter.client(), holder.request()));
            }
        }
        return granted;
    }

    private static List<Claim> select(List<Claim> claims, Predicate<Claim> wanted) {
        return claims.stream().filter(wanted).toList();
    }

    private record Key(RequestView.Id request, ResourceName name) {
        static Key of(Claim claim) {
            return new Key(claim.requestId(), claim.lock().name());
        }
    }

    /** All holders and waiters of a table. */
    private record Contents(List<Claim> holders, List<Claim> waiters, Map<LockView.Holder, Long> positions) {
        static Contents of(LockTable table) {
            LockPage page = table.view(ViewQuery.all(Integer.MAX_VALUE));
            Contents all = new Contents(new ArrayList<>(), new ArrayList<>(), new HashMap<>());
            for (LockView.Resource resource : page.view().resources()) {
                resource.holders().forEach(holder -> all.holders.add(Claim.of(holder, page)));
                long position = 0;
                for (LockView.Waiter waiter : resource.waiters()) {
                    Claim claim = Claim.of(waiter, page);
                    all.waiters.add(claim);
                    all.positions.put(claim.lock(), ++position);
                }
            }
            page.view().awaitingCreation().forEach(waiter -> all.waiters.add(Claim.of(waiter, page)));
            return all;
        }
    }
}
