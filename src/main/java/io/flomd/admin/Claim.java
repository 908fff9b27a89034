package io.flomd.admin;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.RequestView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.web.ApiJson;
import org.jspecify.annotations.Nullable;

/**
 * A lock or a waiting request, with its client.
 *
 * @param lock the held or requested lock. For a waiting request, this value has no element or token, and its timestamp
 *     is the start of the wait
 * @param client null if the session has ended
 * @param request null for a simple request, which has one lock and neither a parent nor children
 */
public record Claim(
        LockView.Holder lock,
        @Nullable SessionClient client,
        @Nullable RequestView request) {
    public Claim(LockView.Holder lock, @Nullable SessionClient client) {
        this(lock, client, null);
    }

    public static Claim of(LockView.Holder lock, LockPage page) {
        return new Claim(
                lock,
                SessionClient.of(page, lock.session()),
                page.requests().get(new RequestView.Id(lock.session(), lock.request())));
    }

    public static Claim of(LockView.Waiter waiter, LockPage page) {
        return of(
                new LockView.Holder(
                        waiter.session(),
                        waiter.request(),
                        waiter.name(),
                        waiter.mode(),
                        waiter.quantity(),
                        null,
                        0,
                        waiter.sinceMicros(),
                        waiter.options()),
                page);
    }

    /** Returns the name that the client requested, which differs from the internal name of a child lock. */
    public ResourceName requestedName() {
        return request == null ? lock.name() : request.part(lock.name()).name();
    }

    public boolean isChild() {
        return !requestedName().equals(lock.name());
    }

    /** Whether the holder has lost this lock, which stays in place until the holder has stopped. */
    public boolean isStopping() {
        return client != null && client.isStopping();
    }

    public RequestView.Id requestId() {
        return new RequestView.Id(lock.session(), lock.request());
    }

    /** Whether the claim belongs to a compound request that is still waiting for some of its locks. */
    public boolean isProvisional() {
        return request != null && !request.isComplete();
    }

    /**
     * A session and its client.
     *
     * @param untilMicros time at which the lease expires if it is not renewed, or at which a kept or stopping lock
     *     becomes free, in microseconds since the epoch; null for other sessions
     * @param isStopping whether the session only keeps a lost lock until its holder has stopped
     */
    public record SessionClient(
            SessionId session, SessionInfo info, @Nullable Long untilMicros, boolean isAbsent, boolean isStopping) {
        public SessionClient(SessionId session, SessionInfo info, @Nullable Long untilMicros) {
            this(session, info, untilMicros, false, false);
        }

        /** Returns the client, or null if the session is not on the page. */
        public static @Nullable SessionClient of(LockPage page, SessionId session) {
            SessionInfo info = page.sessions().get(session);
            return info == null
                    ? null
                    : new SessionClient(
                            session,
                            info,
                            untilMicros(page, session),
                            page.absent().containsKey(session),
                            page.stopping().contains(session));
        }

        /**
         * Computes {@link #untilMicros()} from the remaining time of the lease. Leases run on monotonic time, so the
         * result is accurate only to about a second, and it shifts when the wall clock is changed.
         */
        private static @Nullable Long untilMicros(LockPage page, SessionId session) {
            Long leftMicros = page.leases().getOrDefault(session, page.absent().get(session));
            return leftMicros == null ? null : page.view().atMicros() + leftMicros;
        }

        public @Nullable String leaseUntil() {
            return session.isLease() ? until() : null;
        }

        public @Nullable String keptUntil() {
            return session.isKept() && !isStopping ? until() : null;
        }

        public @Nullable String stoppingUntil() {
            return isStopping ? until() : null;
        }

        public @Nullable String promisedUntil() {
            return isAbsent ? until() : null;
        }

        private @Nullable String until() {
            return untilMicros == null ? null : ApiJson.time(untilMicros);
        }
    }
}
