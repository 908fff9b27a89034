package io.flomd.journal;

import io.flomd.engine.HoldEnd;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import org.jspecify.annotations.Nullable;

/** Event in the {@link Journal}. */
public sealed interface JournalEvent {
    /** Returns the id of the event. Ids are consecutive, except where the journal has missed commands. */
    long id();

    /** Returns the time of the event, in microseconds since the epoch. */
    long atMicros();

    /** Returns the resource that the event concerns, or null if there is none. */
    default @Nullable ResourceName resource() {
        return null;
    }

    /**
     * Effect of the lock table.
     *
     * @param client client of the effect's session; null if there is none or it is no longer known
     * @param options options of the request if the effect is its immediate answer; otherwise
     *     {@link AcquireOptions#NONE}
     * @param origin what is known about the request that the effect belongs to, even if it was made earlier
     * @param requested for a child lock, the name that the client requested; null for other locks
     * @param end why the hold has ended; null if the effect ends no hold
     */
    record OfTable(
            long id,
            long atMicros,
            LockEffect effect,
            @Nullable SessionInfo client,
            AcquireOptions options,
            Span.Origin origin,
            @Nullable ResourceName requested,
            @Nullable HoldEnd end)
            implements JournalEvent {
        @Override
        public @Nullable ResourceName resource() {
            return effect.resource();
        }
    }

    /**
     * An event for a lease that expired because it was not renewed. There is one event for the lease itself, and one
     * for each lock that it lost.
     *
     * @param client null if the client is no longer known
     * @param resource the lost lock's resource; null in the event for the lease itself
     * @param mode the lost lock's mode; null in the event for the lease itself
     */
    record OfLease(
            long id,
            long atMicros,
            SessionId session,
            @Nullable SessionInfo client,
            @Nullable ResourceName resource,
            @Nullable LockMode mode)
            implements JournalEvent {}

    /**
     * A stopping lock has become free. An earlier event has recorded the loss.
     *
     * @param session the internal session that kept the lock
     * @param client the former holder; null if it is no longer known
     * @param requested as in {@link OfTable}
     */
    record OfStop(
            long id,
            long atMicros,
            SessionId session,
            @Nullable SessionInfo client,
            ResourceName resource,
            LockMode mode,
            @Nullable ResourceName requested)
            implements JournalEvent {}

    /**
     * An operator's action on the service.
     *
     * @param kind type of the event, such as {@code draining}
     * @param reason who acted, and why
     */
    record OfService(long id, long atMicros, String kind, String reason) implements JournalEvent {}
}
