package io.flomd.table.model;

import io.flomd.resource.ResourceName;
import io.flomd.table.timestamp.TableZone;
import io.flomd.text.BoundedText;
import org.jspecify.annotations.Nullable;

/**
 * An input of the {@link io.flomd.table.LockTable}. Commands may arrive late or more than once. The table applies each
 * command once and ignores duplicates, which do not even advance its time. A {@link LeaseCommand} is always applied,
 * because it is idempotent.
 */
public sealed interface LockCommand
        permits LockCommand.OpenSession,
                LockCommand.SessionCommand,
                LockCommand.StateStopTime,
                LockCommand.EndStopTime,
                LockCommand.MakePromise,
                LockCommand.EndPromise,
                LockCommand.RevokeSession,
                LockCommand.RevokeLock,
                LockCommand.ForgetJob,
                LockCommand.PauseJobs,
                LockCommand.EndDeadlock,
                LockCommand.LoseNode,
                LockCommand.LoseSessions,
                LockCommand.CountOutage,
                LockCommand.Configure,
                LockCommand.RaiseLevel,
                LockCommand.Recover,
                LockCommand.Tick,
                LeaseCommand {
    /**
     * Returns the time at which the command was proposed, in microseconds since the epoch. The time of the table never
     * goes back.
     */
    long nowMicros();

    /** Returns the resource or path that the command names, or null. */
    default @Nullable ResourceName resource() {
        return null;
    }

    void accept(Handler handler);

    /**
     * A command of a session, which numbers its commands 1, 2, 3 … without gaps. The table applies only the next
     * number. A command that arrives too early must be sent again.
     */
    sealed interface SessionCommand extends LockCommand {
        SessionId session();

        /**
         * Returns the position of the command in its session, which also identifies the request of an {@link Acquire}.
         */
        long number();
    }

    /**
     * Opens the session of a client. A node opens its sessions in the order of their ids. The table ignores any id that
     * is not greater than the node's last one, so that a closed session cannot be reopened.
     */
    record OpenSession(SessionId session, long nowMicros, SessionInfo info) implements LockCommand {
        @Override
        public void accept(Handler handler) {
            handler.onOpenSession(this);
        }
    }

    /**
     * Records how a client identifies itself.
     *
     * @param peerId machine id, cut to {@link BoundedText#MAX_LENGTH} characters, or null
     * @param process program name, cut to {@link SessionInfo#MAX_PROCESS_LENGTH} characters, or null
     */
    record Identify(
            SessionId session,
            long number,
            long nowMicros,
            @Nullable String peerId,
            @Nullable String process) implements SessionCommand {
        public Identify {
            peerId = peerId == null ? null : BoundedText.of(peerId);
            process = process == null ? null : BoundedText.of(process, SessionInfo.MAX_PROCESS_LENGTH);
        }

        @Override
        public void accept(Handler handler) {
            handler.onIdentify(this);
        }
    }

    record Acquire(SessionId session, long number, long nowMicros, AcquireRequest request) implements SessionCommand {
        @Override
        public ResourceName resource() {
            return request.resource();
        }

        @Override
        public void accept(Handler handler) {
            handler.onAcquire(this);
        }
    }

    /**
     * Releases a lock, or cancels a waiting request.
     *
     * @param rollback whether a transactional sequence may issue the value again
     */
    record Release(SessionId session, long number, long nowMicros, ResourceName resource, boolean rollback)
            implements SessionCommand {
        @Override
        public void accept(Handler handler) {
            handler.onRelease(this);
        }
    }

    /**
     * Ends the session of a disconnected client, with its locks and waiting requests.
     *
     * @param how decides whether the client's stop time applies; always {@link Disconnect#BROKEN} below table level 8
     */
    record CloseSession(SessionId session, long number, long nowMicros, Disconnect how) implements SessionCommand {
        public CloseSession(SessionId session, long number, long nowMicros) {
            this(session, number, nowMicros, Disconnect.BROKEN);
        }

        @Override
        public void accept(Handler handler) {
            handler.onCloseSession(this);
        }
    }

    /**
     * Drains a session because its server is shutting down: refuses its waiting requests, and closes the session if it
     * holds no lock. The table does not remember that the session is draining. The server must therefore repeat the
     * command after each release, and must not send new requests.
     */
    record RetireSession(SessionId session, long number, long nowMicros) implements SessionCommand {
        @Override
        public void accept(Handler handler) {
            handler.onRetireSession(this);
        }
    }

    /** Sets the stop time of a connection or a lease. From table level 8 on. */
    record StateStopTime(SessionId session, long nowMicros, StopTime stopTime) implements LockCommand {
        @Override
        public void accept(Handler handler) {
            handler.onStateStopTime(this);
        }
    }

    /** Frees the stopping locks of a closed session, because its client has stopped. From table level 8 on. */
    record EndStopTime(SessionId session, long nowMicros) implements LockCommand {
        @Override
        public void accept(Handler handler) {
            handler.onEndStopTime(this);
        }
    }

    /**
     * Promises a session that it keeps its locks for a grace time, because its server stops. A connection's waiting
     * requests are refused, and its session ends if it holds no lock. From table level 6 on.
     *
     * @param key the key of the lease, or the one with which another connection can resume the session
     * @param boot identifies the client's host until its next reboot; 0 if unknown. From table level 7 on
     */
    record MakePromise(SessionId session, long nowMicros, LeaseKey key, long graceMicros, long boot)
            implements LockCommand {
        public MakePromise(SessionId session, long nowMicros, LeaseKey key, long graceMicros) {
            this(session, nowMicros, key, graceMicros, 0);
        }

        @Override
        public void accept(Handler handler) {
            handler.onMakePromise(this);
        }
    }

    /**
     * Confirms that a client no longer relies on any promise up to this number. From table level 6 on.
     *
     * @param endedBoot 0 if the client says so itself. Otherwise this boot of a host is over, and the command applies
     *     only if all clients of the promise ran in it. From table level 7 on
     */
    record EndPromise(SessionId session, long nowMicros, long promise, long endedBoot) implements LockCommand {
        public EndPromise(SessionId session, long nowMicros, long promise) {
            this(session, nowMicros, promise, 0);
        }

        @Override
        public void accept(Handler handler) {
            handler.onEndPromise(this);
        }
    }

    /**
     * Makes an unused session continue the one that has this promise. From table level 6 on.
     *
     * @param attempt chosen by the client; greater than those of its earlier attempts
     */
    record Resume(SessionId session, long number, long nowMicros, LeaseKey key, long promise, long attempt)
            implements SessionCommand {
        /** This limit leaves room for the numbers of later commands. */
        public static final long MAX_PROMISE = Long.MAX_VALUE / 2;

        /** Returns the number after which the commands continue, so that none repeats that of a resumed request. */
        public long lastNumber() {
            return Math.max(number, promise + 1);
        }

        @Override
        public void accept(Handler handler) {
            handler.onResume(this);
        }
    }

    /**
     * Ends a session on behalf of an operator.
     *
     * @param reason human-readable, cut to {@link BoundedText#MAX_LENGTH} characters
     * @param immediately whether the locks are free at once, even if their holder has a stop time. From table level 8
     *     on
     */
    record RevokeSession(SessionId session, long nowMicros, String reason, boolean immediately) implements LockCommand {
        public RevokeSession(SessionId session, long nowMicros, String reason) {
            this(session, nowMicros, reason, false);
        }

        public RevokeSession {
            reason = BoundedText.of(reason);
        }

        @Override
        public void accept(Handler handler) {
            handler.onRevokeSession(this);
        }
    }

    /**
     * Revokes one lock or one waiting request on behalf of an operator. The command includes the request number, so
     * that a delayed duplicate cannot revoke a lock that was granted later.
     *
     * @param resource requested name or path
     * @param request number of the {@link Acquire}
     * @param reason human-readable, cut to {@link BoundedText#MAX_LENGTH} characters
     * @param immediately see {@link RevokeSession}
     */
    record RevokeLock(
            SessionId session, ResourceName resource, long request, long nowMicros, String reason, boolean immediately)
            implements LockCommand {
        public RevokeLock(SessionId session, ResourceName resource, long request, long nowMicros, String reason) {
            this(session, resource, request, nowMicros, reason, false);
        }

        public RevokeLock {
            reason = BoundedText.of(reason);
        }

        @Override
        public void accept(Handler handler) {
            handler.onRevokeLock(this);
        }
    }

    /**
     * Removes the records of a scheduled job, unless it is running. From table level 6 on. From level 8 on, the name of
     * a sequence ends its lifespan.
     */
    record ForgetJob(ResourceName job, long nowMicros) implements LockCommand {
        @Override
        public void accept(Handler handler) {
            handler.onForgetJob(this);
        }
    }

    /**
     * Replaces the pause of a job or path. A pause that has already ended resumes the jobs. From table level 8 on.
     *
     * @param wallMillis the time of day of the server that received the order
     */
    record PauseJobs(JobPause pause, long nowMicros, long wallMillis) implements LockCommand {
        @Override
        public void accept(Handler handler) {
            handler.onPauseJobs(this);
        }
    }

    /**
     * Breaks a deadlock. The command takes effect only if the given request is part of a cycle in which the task of
     * every request is known.
     */
    record EndDeadlock(SessionId session, ResourceName resource, long request, long nowMicros) implements LockCommand {
        @Override
        public void accept(Handler handler) {
            handler.onEndDeadlock(this);
        }
    }

    /**
     * Ends the sessions of a lost node.
     *
     * @param lastCounter counter of the last session to close. Sessions with a higher counter were opened after the
     *     node rejoined
     */
    record LoseNode(int nodeId, long lastCounter, long nowMicros) implements LockCommand {
        @Override
        public void accept(Handler handler) {
            handler.onLoseNode(this);
        }
    }

    /**
     * Withdraws the waiting requests of some sessions of a node, and ends those that hold no lock. The others stay open
     * until a {@link LoseNode} ends them. None of these requests is granted in the process. The command is ignored
     * below table level 5.
     *
     * @param firstCounter counter of the first affected session
     * @param lastCounter counter of the last affected session
     */
    record LoseSessions(int nodeId, long firstCounter, long lastCounter, long nowMicros) implements LockCommand {
        @Override
        public void accept(Handler handler) {
            handler.onLoseSessions(this);
        }
    }

    /**
     * Changes the settings of the table.
     *
     * @param version must be greater than the version of the current settings, or the table ignores the command
     */
    record Configure(long version, long nowMicros, LockLimits limits, TableZone zone) implements LockCommand {
        @Override
        public void accept(Handler handler) {
            handler.onConfigure(this);
        }
    }

    /**
     * Raises the table level by one, once all nodes of the cluster support the new level.
     *
     * @param level must be the next level, or the table ignores the command
     */
    record RaiseLevel(int level, long nowMicros) implements LockCommand {
        @Override
        public void accept(Handler handler) {
            handler.onRaiseLevel(this);
        }
    }

    /**
     * Marks the point in the log at which a cluster was recovered or restored. Entries before this point may have been
     * lost. Fencing tokens continue above the current time. Every lease is revoked, because its client may hold locks
     * that the table has no record of. The known locks of a lease are kept for one more time to live, which gives the
     * client time to learn of the revocation.
     *
     * <p>This command is valid at every table level, because no earlier release can join a recovered cluster.
     */
    record Recover(long nowMicros) implements LockCommand {
        @Override
        public void accept(Handler handler) {
            handler.onRecover(this);
        }
    }

    /**
     * Shortens all keep times by a period in which the monotonic time stood still. It ends nothing by itself, and
     * changes no time on which a holder relies. The command is ignored below table level 5.
     */
    record CountOutage(long outageMicros, long nowMicros) implements LockCommand {
        @Override
        public void accept(Handler handler) {
            handler.onCountOutage(this);
        }
    }

    /**
     * Advances the time, so that due deadlines take effect.
     *
     * @param monotonicMicros monotonic time for leases; 0 if unknown
     * @param endsLeases whether this tick may expire leases and time out their requests. From table level 5 on, every
     *     tick ends the keep times that are due
     */
    record Tick(long nowMicros, long monotonicMicros, boolean endsLeases) implements LockCommand {
        /** Advances the time for resources, but not for leases. */
        public Tick(long nowMicros) {
            this(nowMicros, 0, false);
        }

        @Override
        public void accept(Handler handler) {
            handler.onTick(this);
        }
    }

    interface Handler {
        void onOpenSession(OpenSession command);

        void onIdentify(Identify command);

        void onAcquire(Acquire command);

        void onRelease(Release command);

        void onCloseSession(CloseSession command);

        void onRetireSession(RetireSession command);

        void onStateStopTime(StateStopTime command);

        void onEndStopTime(EndStopTime command);

        void onMakePromise(MakePromise command);

        void onEndPromise(EndPromise command);

        void onResume(Resume command);

        void onRevokeSession(RevokeSession command);

        void onRevokeLock(RevokeLock command);

        void onForgetJob(ForgetJob command);

        void onPauseJobs(PauseJobs command);

        void onEndDeadlock(EndDeadlock command);

        void onLoseNode(LoseNode command);

        void onLoseSessions(LoseSessions command);

        void onCountOutage(CountOutage command);

        void onConfigure(Configure command);

        void onRaiseLevel(RaiseLevel command);

        void onRecover(Recover command);

        void onTick(Tick command);

        void onLease(LeaseCommand command);
    }
}
