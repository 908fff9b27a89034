package io.flomd.cluster;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An in-memory log for a single-node cluster. A separate thread applies each entry as soon as it is proposed, unless
 * the test has paused the log.
 */
public class MemoryLog implements ReplicatedLog {
    static final long TERM = 1;

    private final ExecutorService thread = Executors.newSingleThreadExecutor(task -> {
        Thread made = new Thread(task, "memory-log");
        made.setDaemon(true);
        return made;
    });
    final List<byte[]> entries = new CopyOnWriteArrayList<>();
    /** The number of calls of {@link #reportCommit}. */
    final AtomicInteger reportedCommits = new AtomicInteger();

    private final long term;
    private final List<byte[]> earlier;
    private final AtomicInteger proposed = new AtomicInteger();
    private final Semaphore mayApply = new Semaphore(1);
    private volatile boolean isPaused;
    ReplicatedStateMachine machine;

    public MemoryLog() {
        this(TERM, List.of());
    }

    /**
     * Creates the log of a restarted node.
     *
     * @param earlier the entries of the first term, which are replayed at the start
     */
    MemoryLog(long term, List<byte[]> earlier) {
        this.term = term;
        this.earlier = earlier;
    }

    /** Stops committing entries until {@link #resume()} is called, as if the other nodes were unreachable. */
    void pause() {
        isPaused = true;
        mayApply.acquireUninterruptibly();
    }

    void resume() {
        isPaused = false;
        mayApply.release();
    }

    /** Returns the number of proposed entries, including those that wait because the log is paused. */
    int proposed() {
        return proposed.get();
    }

    @Override
    public void start(ReplicatedStateMachine started) {
        machine = started;
        for (byte[] entry : earlier) {
            entries.add(entry);
            machine.apply(TERM, entries.size(), entry);
        }
        machine.onLeader(true, term);
    }

    @Override
    public CompletionStage<Void> propose(byte[] entry) {
        CompletableFuture<Void> applied = new CompletableFuture<>();
        proposed.incrementAndGet();
        try {
            thread.execute(() -> {
                mayApply.acquireUninterruptibly();
                mayApply.release();
                entries.add(entry);
                machine.apply(term, entries.size(), entry);
                applied.complete(null);
            });
        } catch (RejectedExecutionException e) {
            applied.completeExceptionally(e);
        }
        return applied;
    }

    @Override
    public CompletionStage<Void> sendToLeader(byte[] message) {
        machine.onMessage(message);
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void reportCommit() {
        reportedCommits.incrementAndGet();
    }

    @Override
    public LogStatus status() {
        // A paused log lists no members, because it stands for a cluster whose other nodes are unreachable.
        List<LogStatus.Member> members =
                isPaused ? List.of() : List.of(new LogStatus.Member("n1", "", true, null, null));
        return new LogStatus(LogStatus.Role.LEADER, term, "n1", entries.size(), entries.size(), members);
    }

    /** Returns false, so that a paused log stands for unreachable nodes. */
    @Override
    public boolean isSoleVoter() {
        return false;
    }

    @Override
    public int maxEntryBytes() {
        return Integer.MAX_VALUE;
    }

    @Override
    public void markUnusable(String why) {
        throw new AssertionError(why);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
