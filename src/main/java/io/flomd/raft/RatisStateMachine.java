package io.flomd.raft;

import io.flomd.cluster.ReplicatedStateMachine;
import io.flomd.engine.FatalErrorHandler;
import io.flomd.raft.storage.SnapshotManager;
import io.flomd.raft.workaround.DurableMetadata;
import java.io.IOException;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.io.grpc.SynchronizationContext;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@link ReplicatedStateMachine} to the state machine interface of Ratis. Any failure in this class is a fatal
 * error, because the state may be inconsistent afterwards.
 */
final class RatisStateMachine extends BaseStateMachine {
    /**
     * The estimated heap overhead of a log entry, in addition to its content. The overhead is included in the log size
     * that triggers a snapshot, because Ratis loads the whole log into memory at startup.
     */
    private static final int HEAP_BYTES = 512;

    private final ReplicatedStateMachine machine;
    /**
     * Delivers leadership changes to the state machine in order and without blocking. Blocking could cause a deadlock,
     * because Ratis holds one of its locks while it reports the loss of leadership, and the state machine needs the
     * same lock for its first proposal.
     */
    private final SynchronizationContext leadership;

    private final SnapshotManager snapshots;
    private final FatalErrorHandler fatalErrors;
    private final Runnable onElected;
    private final Runnable onClosedByRatis;

    private volatile @Nullable RaftStorage storage;
    private long entryBytes;
    private volatile long newestTerm;
    private volatile boolean hasAppliedSoleVoter;
    private volatile boolean isLeading;
    private volatile boolean isClosing;

    /**
     * @param onElected called when this node has won an election and may call {@link #lead}
     * @param onClosedByRatis called once if Ratis closes the log on its own; must not block
     */
    RatisStateMachine(
            ReplicatedStateMachine machine,
            SnapshotManager snapshots,
            FatalErrorHandler fatalErrors,
            Runnable onElected,
            Runnable onClosedByRatis) {
        this.machine = machine;
        this.leadership =
                new SynchronizationContext((thread, failure) -> fatalErrors.onFatalError("the leader change", failure));
        this.snapshots = snapshots;
        this.fatalErrors = fatalErrors;
        this.onElected = onElected;
        this.onClosedByRatis = onClosedByRatis;
    }

    void onClosing() {
        isClosing = true;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        this.storage = storage;
        DurableMetadata.install(storage, this::onWriteFailed);
        snapshots.folder.init(storage);
        restore();
        snapshots.folder.deleteDetachedLogFiles();
        getLifeCycle().transition(LifeCycle.State.STARTING);
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    private void restore() throws IOException {
        TermIndex last = snapshots.restore();
        if (last != null) {
            setLastAppliedTermIndex(last);
        }
    }

    /**
     * Called when Ratis has received a complete snapshot from the leader and is about to replace this node's own
     * snapshots with it.
     */
    @Override
    public void pause() {
        snapshots.prepareReplacement();
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        try {
            restore();
        } catch (IOException | RuntimeException e) {
            fatalErrors.onFatalError("installing a snapshot from another node", e);
            throw e;
        }
        getLifeCycle().transition(LifeCycle.State.STARTING);
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots.folder;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        try {
            LogEntryProto entry = transaction.getLogEntry();
            byte[] bytes = entry.getStateMachineLogEntry().getLogData().toByteArray();
            machine.apply(entry.getTerm(), entry.getIndex(), bytes);
            entryBytes += bytes.length + HEAP_BYTES;
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.EMPTY);
        } catch (Throwable failure) {
            fatalErrors.onFatalError("the replicated lock table", failure);
            throw failure;
        }
    }

    /** Called by Ratis after every entry, on the thread that applies entries. */
    @Override
    public long takeSnapshot() {
        long bytes = entryBytes;
        entryBytes = 0;
        return snapshots.offer(getLastAppliedTermIndex(), bytes);
    }

    /**
     * Records the current term and voters, and ensures that the configuration is stored before its entry can be purged.
     * Every leader begins its term with a configuration entry, so this is called for each term.
     */
    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        newestTerm = term;
        hasAppliedSoleVoter = configuration.getOldPeersCount() == 0
                && configuration.getPeersCount() == 1
                && configuration.getPeers(0).getId().equals(getId().toByteString());
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build();
        DurableMetadata.of(Objects.requireNonNull(storage)).storeApplied(entry);
    }

    private void onWriteFailed(IOException cause) {
        // While Ratis closes the log, it interrupts its threads, which makes their writes fail.
        if (!isClosing) {
            notifyLogFailed(cause, null);
        }
    }

    /** Whether this node is the only voter in the last configuration that it has applied. */
    boolean hasAppliedSoleVoter() {
        return hasAppliedSoleVoter;
    }

    @Override
    public void notifyLeaderReady() {
        onElected.run();
    }

    /**
     * Tells the state machine that this node is the leader. Does nothing if this node is not the leader, or if the
     * state machine has already been told.
     */
    void lead() {
        synchronized (leadership) {
            // The node may have lost leadership in the meantime.
            if (!isLeading && isLeaderReady()) {
                isLeading = true;
                report(true);
            }
        }
        leadership.drain();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        synchronized (leadership) {
            if (isLeading) {
                isLeading = false;
                report(false);
            }
        }
        leadership.drain();
    }

    private void report(boolean isLeader) {
        long term = newestTerm;
        leadership.executeLater(() -> machine.onLeader(isLeader, term));
    }

    private boolean isLeaderReady() {
        try {
            return getServer().join().getDivision(getGroupId()).getInfo().isLeaderReady();
        } catch (IOException e) {
            // The log is closed.
            return false;
        }
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        fatalErrors.onFatalError("the log on disk", cause);
    }

    /**
     * Called when Ratis closes the log. If this node did not request that, the close is reported. Ratis closes the log
     * on its own when this node is removed, or after repeated failures.
     */
    @Override
    public void close() {
        if (!isClosing) {
            onClosedByRatis.run();
        }
    }
}
