package io.flomd.client.lease;

import io.flomd.client.ClientSettings;
import io.flomd.client.Internals;
import io.flomd.client.connection.LeaseRpc;
import io.flomd.client.failover.Home;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.LeaseRequestAttributes;
import io.flomd.wire.PromiseAttributes;
import io.flomd.wire.StopAttributes;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a {@link LeaseSession}. The fields are what the session knows about it, and the abstract methods
 * are the session's actions. An implementation only queues an action: it must neither block nor call the session.
 */
abstract class LeaseLink {
    /** What a message about a lease asks for. */
    enum Purpose {
        OPEN,
        RENEW,
        /** Ends the lease, or sets the time for which it outlives the client. */
        FINISH,
        /** Ends an earlier lease that the client has given up. */
        REVOKE
    }

    /**
     * A message about a lease itself, as opposed to one of its locks.
     *
     * @param ttlMillis the new time to live; 0 ends the lease, and null renews it
     * @param attachment the number of this connection among those of the lease, or 0 if the message says nothing about
     *     the end of the process
     * @param givenUp the highest promise on which the client no longer relies
     * @param coversLocks whether the state of every lock was sent on this connection before the message
     */
    record Message(
            Purpose purpose,
            String secret,
            @Nullable Long ttlMillis,
            long attachment,
            long givenUp,
            boolean coversLocks,
            long sentNanos) {
        /**
         * Builds the message.
         *
         * @param address the local address of the connection whose end shows that of the process, or null
         */
        FlomMessage.LockRequest onWire(ClientSettings settings, @Nullable String address, @Nullable String process) {
            LeaseRequestAttributes attributes;
            if (address == null) {
                attributes = LeaseRequestAttributes.ofLease(secret, ttlMillis);
            } else if (settings.crashDetection() && !address.equals(LeaseRequestAttributes.LOCAL)) {
                attributes = LeaseRequestAttributes.ofAttached(secret, ttlMillis, attachment + "@" + address);
            } else {
                attributes = LeaseRequestAttributes.ofWatched(secret, ttlMillis, address);
            }
            FlomMessage.LockRequest message = LeaseRpc.message(settings, attributes, process);
            if (purpose == Purpose.REVOKE) {
                return message;
            }
            message = message.promising(new PromiseAttributes(givenUp, null));
            if (purpose != Purpose.FINISH) {
                return message.stating(Internals.statedStopTime(settings));
            }
            // Nobody tells the work of a loss once the lease has outlived its client.
            return ttlMillis != null && ttlMillis > 0 ? message.stating(StopAttributes.STOPPED) : message;
        }
    }

    /** The messages about a lease that await their answers, oldest first. */
    final Queue<Message> unanswered = new ArrayDeque<>(2);

    String server = "";
    /** The lock table to which discovery has led the connection, or null. */
    @Nullable
    Home home;
    /** The number of addresses that were known when the connection was made, or 0 until then. */
    int addressCount;
    /** When the connection was made, or when the server last sent something. */
    long heardNanos;

    final boolean isConnected() {
        return addressCount > 0;
    }

    final void ask(Message message) {
        unanswered.add(message);
        send(message);
    }

    abstract void send(Message message);

    /** Sends a message about a lock. */
    abstract void send(FlomMessage message);

    /**
     * Closes the connection, or aborts the attempt to open it.
     *
     * @param isFinished whether the server has confirmed the final message of the lease on it
     */
    abstract void close(boolean isFinished);
}
