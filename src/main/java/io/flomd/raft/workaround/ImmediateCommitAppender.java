package io.flomd.raft.workaround;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Sends the log to one follower, and reports commits at once if its clients wait for them. Ratis 3.3.0 reports a commit
 * with the next entry or heartbeat, which would delay a lock by a quarter of the election timeout.
 */
final class ImmediateCommitAppender extends GrpcLogAppender {
    private static final int DISK_TIMEOUT_FACTOR = 4;

    private final Events events = new Events(this);
    /** Commit index that the follower should learn at once. */
    private volatile long commitToSend = -1;
    /** Highest commit index that was sent to the follower. */
    private volatile long sentCommit = -1;

    private volatile long firstSent = Long.MAX_VALUE;
    /** Index that the follower had confirmed when the last request was built. */
    private volatile long confirmed = -1;

    /** Start of the current wait for a confirmation. */
    private volatile long waitingNanos = System.nanoTime();

    ImmediateCommitAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
        super(server, state, follower);
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return events;
    }

    /** Wakes the thread only if there is something to send, because Ratis calls this several times per entry. */
    @Override
    public void notifyLogAppender() {
        if (shouldSendAppendEntries()) {
            super.notifyLogAppender();
        }
    }

    void sendCommitIndex() {
        commitToSend = getRaftLog().getLastCommittedIndex();
        notifyLogAppender();
    }

    /**
     * Returns 0 if a commit must be reported and no entry will carry it. Ratis cannot report it while entries are in
     * transit.
     */
    @Override
    public long getHeartbeatWaitTimeMs() {
        boolean hasUnsentCommit = commitToSend > sentCommit;
        return hasUnsentCommit && !hasAppendEntries() && !hasPendingDataRequests() ? 0 : super.getHeartbeatWaitTimeMs();
    }

    /**
     * Waits for the next heartbeat if there are no entries. Without a connection to the follower, Ratis 3.3.0 does not
     * wait although it has nothing to send, and keeps a processor busy.
     */
    @Override
    public long getWaitTimeMs() {
        return hasAppendEntries() ? super.getWaitTimeMs() : getHeartbeatWaitTimeMs();
    }

    @Override
    public AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat) throws RaftLogIOException {
        if (!isWaiting() || getFollower().getMatchIndex() != confirmed) {
            confirmed = getFollower().getMatchIndex();
            waitingNanos = System.nanoTime();
        } else if (!hasPendingDataRequests() && super.getHeartbeatWaitTimeMs() <= 0) {
            resendUnconfirmed();
        }
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
        if (request != null) {
            sentCommit = Math.max(sentCommit, request.getLeaderCommit());
            if (request.getEntriesCount() > 0) {
                firstSent = Math.min(firstSent, request.getEntries(0).getIndex());
            }
        }
        return request;
    }

    private boolean isWaiting() {
        return getFollower().getNextIndex() > firstUnconfirmed();
    }

    private long firstUnconfirmed() {
        return Math.max(firstSent, getFollower().getMatchIndex() + 1);
    }

    /**
     * Sends unconfirmed entries again. After a broken connection Ratis 3.3.0 skips them, and notices only when it sends
     * the next entry. A new leader sends none before its first entry is stored, so it would wait for ever.
     */
    private void resendUnconfirmed() {
        getFollower().setNextIndex(firstUnconfirmed());
    }

    /**
     * Whether the follower has been silent for this time. Entries have their own connection, which can fail alone.
     * Their confirmations may take {@link #DISK_TIMEOUT_FACTOR} times as long, because disks can be slow.
     */
    boolean isSilentFor(Duration time) {
        return getFollower().getLastRpcResponseTime().elapsedTimeMs() >= time.toMillis()
                || (isWaiting()
                        && getFollower().getMatchIndex() == confirmed
                        && System.nanoTime() - waitingNanos >= DISK_TIMEOUT_FACTOR * time.toNanos());
    }

    /**
     * Signal that is not lost if no thread waits for it. The class of Ratis 3.3.0 loses it, and the event waits for the
     * next heartbeat.
     */
    static final class Events extends AwaitForSignal {
        private final Semaphore signals = new Semaphore(0);

        Events(Object name) {
            super(name);
        }

        @Override
        public void await() throws InterruptedException {
            signals.acquire();
            signals.drainPermits();
        }

        @Override
        public boolean await(long time, TimeUnit unit) throws InterruptedException {
            boolean isSignalled = signals.tryAcquire(time, unit);
            signals.drainPermits();
            return isSignalled;
        }

        @Override
        public void signal() {
            // No thread takes the signals for a removed follower, so they must not accumulate.
            signals.drainPermits();
            signals.release();
        }
    }
}
