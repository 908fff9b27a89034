package io.flomd.table.model;

import io.flomd.resource.JobMessage;
import io.flomd.resource.ResourceName;
import java.util.List;

/**
 * A command of a client for its lease. Clients may repeat it through any node, because the lease key and the request
 * number identify it. The table answers each command with one {@link LockEffect.LeaseReply}. All commands except
 * {@link End}, {@link Abandon}, {@link Withdraw}, {@link Deliver} and {@link Retire} renew the lease.
 */
public sealed interface LeaseCommand extends LockCommand {
    LeaseKey key();

    <R> R acceptLease(Handler<R> handler);

    @Override
    default void accept(LockCommand.Handler handler) {
        handler.onLease(this);
    }

    /**
     * Opens a lease, or renews it if it is open. A lease that has ended cannot be opened again while the table
     * remembers it.
     *
     * @param ttlMicros time to live after each renewal
     * @param shortens whether this command may reduce the time to live of a lease that is already open; supported from
     *     table level 4 on. It is false for commands that a client retries automatically, because a late duplicate must
     *     not shorten the lease
     */
    record Open(LeaseKey key, long nowMicros, SessionInfo info, long ttlMicros, boolean shortens)
            implements LeaseCommand {
        public Open(LeaseKey key, long nowMicros, SessionInfo info, long ttlMicros) {
            this(key, nowMicros, info, ttlMicros, false);
        }

        /** @throws IllegalArgumentException if the time to live is not positive */
        public Open {
            if (ttlMicros <= 0) {
                throw new IllegalArgumentException("a lease cannot live for " + ttlMicros + " microseconds");
            }
        }

        @Override
        public <R> R acceptLease(Handler<R> handler) {
            return handler.onOpen(this);
        }
    }

    record Renew(LeaseKey key, long nowMicros) implements LeaseCommand {
        @Override
        public <R> R acceptLease(Handler<R> handler) {
            return handler.onRenew(this);
        }
    }

    /**
     * Requests a lock. If the command is repeated, the table returns the current state of the request. A repeated
     * command may also extend the hold times and downgrade the lock modes.
     *
     * @param number request number, 1 or more; greater than those of earlier requests
     */
    record Acquire(LeaseKey key, long number, long nowMicros, AcquireRequest request, LockTimes times)
            implements LeaseCommand {
        /**
         * @throws IllegalArgumentException if the number is not positive, if this type of lock cannot be kept, or if
         *     the request would have to wait for another client to create the resource
         */
        public Acquire {
            if (number <= 0) {
                throw new IllegalArgumentException("request " + number + " of a lease is not positive");
            }
            for (AcquireRequest lock : request.locks()) {
                if (lock.mayWait() && !lock.mayCreate()) {
                    throw new IllegalArgumentException(
                            "a lease cannot wait for another client to create " + lock.resource());
                }
                if (times.keepMicros() > 0 && !canKeep(lock.resource())) {
                    throw new IllegalArgumentException(lock.resource() + " cannot be kept");
                }
            }
        }

        /**
         * Whether locks on this name can be kept after their release. This is not possible for resource types that give
         * each holder its own element.
         */
        public static boolean canKeep(ResourceName name) {
            return switch (name.type()) {
                case SIMPLE, NUMERIC, HIERARCHICAL -> true;
                case SET, SEQUENCE, TIMESTAMP -> false;
            };
        }

        @Override
        public ResourceName resource() {
            return request.resource();
        }

        @Override
        public <R> R acceptLease(Handler<R> handler) {
            return handler.onAcquire(this);
        }
    }

    /**
     * Releases a lock, or cancels a waiting request.
     *
     * @param rollback whether a transactional sequence may issue the value again
     */
    record Release(LeaseKey key, long number, long nowMicros, boolean rollback) implements LeaseCommand {
        /** @throws IllegalArgumentException if the number is not positive */
        public Release {
            if (number <= 0) {
                throw new IllegalArgumentException("request " + number + " of a lease is not positive");
            }
        }

        @Override
        public <R> R acceptLease(Handler<R> handler) {
            return handler.onRelease(this);
        }
    }

    /**
     * Passes on a message about a scheduled job, whose answer is {@link io.flomd.table.Jobs#answer}. It does not renew
     * the lease, which need not be open. From table level 6 on.
     *
     * @param wallMillis the time of day on the server that has received the message
     */
    record TellJob(LeaseKey key, long nowMicros, long wallMillis, JobMessage message) implements LeaseCommand {
        @Override
        public <R> R acceptLease(Handler<R> handler) {
            return handler.onTellJob(this);
        }
    }

    /** Ends a lease and releases its locks. */
    record End(LeaseKey key, long nowMicros) implements LeaseCommand {
        @Override
        public <R> R acceptLease(Handler<R> handler) {
            return handler.onEnd(this);
        }
    }

    /**
     * Drains a lease because its server is shutting down: refuses its waiting requests, and closes the lease if it
     * holds no lock.
     */
    record Retire(LeaseKey key, long nowMicros) implements LeaseCommand {
        @Override
        public <R> R acceptLease(Handler<R> handler) {
            return handler.onRetire(this);
        }
    }

    /**
     * Records that the client has attached the lease to a new connection, unless a later attachment is known. From
     * table level 5 on.
     *
     * @param attachment chosen by the client; greater than those of its earlier connections
     */
    record Attach(LeaseKey key, long attachment, long nowMicros) implements LeaseCommand {
        @Override
        public <R> R acceptLease(Handler<R> handler) {
            return handler.onAttach(this);
        }
    }

    /**
     * Reports that the process behind an attachment is gone. If that is the lease's latest attachment, its waiting
     * requests are withdrawn, and it ends after the delay unless it is renewed. From table level 5 on.
     */
    record Abandon(LeaseKey key, long attachment, long nowMicros, long delayMicros) implements LeaseCommand {
        /** @throws IllegalArgumentException if the attachment is not positive, or the delay is negative */
        public Abandon {
            if (attachment <= 0 || delayMicros < 0) {
                throw new IllegalArgumentException(
                        "attachment " + attachment + " cannot end after " + delayMicros + " microseconds");
            }
        }

        @Override
        public <R> R acceptLease(Handler<R> handler) {
            return handler.onAbandon(this);
        }
    }

    /**
     * Reports that the process behind some requests is gone. Those that still wait are withdrawn in the given order,
     * and the lease loses its places among the waiters of scheduled jobs. From table level 8 on.
     */
    record Withdraw(LeaseKey key, long nowMicros, List<Long> numbers) implements LeaseCommand {
        /** Bounds the size and the work of one command. */
        public static final int MAX_NUMBERS = 1_000;

        /** @throws IllegalArgumentException if there are more than {@link #MAX_NUMBERS} numbers */
        public Withdraw {
            if (numbers.size() > MAX_NUMBERS) {
                throw new IllegalArgumentException(
                        "a command can withdraw at most " + MAX_NUMBERS + " requests, not " + numbers.size());
            }
            numbers = List.copyOf(numbers);
        }

        @Override
        public <R> R acceptLease(Handler<R> handler) {
            return handler.onWithdraw(this);
        }
    }

    /** Advances the delivery of a granted request. It has no effect on any other request. From table level 6 on. */
    record Deliver(LeaseKey key, long number, long nowMicros, Delivery delivery) implements LeaseCommand {
        @Override
        public <R> R acceptLease(Handler<R> handler) {
            return handler.onDeliver(this);
        }
    }

    interface Handler<R> {
        R onOpen(Open command);

        R onRenew(Renew command);

        R onAcquire(Acquire command);

        R onRelease(Release command);

        R onTellJob(TellJob command);

        R onEnd(End command);

        R onRetire(Retire command);

        R onAttach(Attach command);

        R onAbandon(Abandon command);

        R onWithdraw(Withdraw command);

        R onDeliver(Deliver command);
    }
}
