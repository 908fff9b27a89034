package io.flomd.cluster;

import io.flomd.cluster.EntryCodec.TermStart;
import io.flomd.engine.EngineClock;
import io.flomd.engine.FatalErrorHandler;
import io.flomd.table.SnapshotWriter;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends this node's commands to the leader in messages or, while this node leads, writes the commands of all nodes to
 * the log in entries. One message or entry is under way at a time, and the next one gathers meanwhile, because it costs
 * much more than a command in it.
 *
 * <p>One thread at a time sends; others leave their work to it, which keeps the order without blocking. Thread-safe.
 * The monitor guards all fields.
 */
final class CommandReplicator {
    private static final Logger LOG = LoggerFactory.getLogger(CommandReplicator.class);

    private final ReplicatedLog log;
    private final EngineClock clock;
    private final long resendMicros;
    private final FatalErrorHandler fatalErrors;
    private final AtomicInteger calls = new AtomicInteger();

    final PendingCommands pending = new PendingCommands();
    final EntryBatcher batcher = new EntryBatcher();
    private final SnapshotWriter out = new SnapshotWriter();
    private TermStart termStart;
    /** Whether to send what is pending as soon as possible. */
    private boolean urgent;
    /** Whether to send nothing until the next {@link #sweep}, because the log may be refusing everything. */
    private boolean paused;
    /** Number of the message or entry that is under way; 0 if there is none. */
    private long inFlight;

    private long lastSent;
    private long sentMicros;

    /**
     * @param termStart settings for a new term of this node
     * @param resendMicros time after which commands without a result are sent again
     */
    CommandReplicator(
            ReplicatedLog log,
            EngineClock clock,
            TermStart termStart,
            long resendMicros,
            FatalErrorHandler fatalErrors) {
        this.log = log;
        this.clock = clock;
        this.termStart = termStart;
        this.resendMicros = resendMicros;
        this.fatalErrors = fatalErrors;
    }

    synchronized void setTermStart(TermStart start) {
        termStart = start;
    }

    /** Sends all pending commands. If another thread is already sending, leaves the work to it. */
    void run() {
        if (calls.getAndIncrement() != 0) {
            return;
        }
        try {
            int seen = 1;
            while (seen != 0) {
                while (sendNext()) {
                    // Continue until nothing is pending.
                }
                seen = calls.addAndGet(-seen);
            }
        } catch (Throwable failure) {
            fatalErrors.onFatalError("the replication of commands", failure);
        }
    }

    /** Makes the next call of {@link #run()} send everything that is pending. */
    synchronized void requestFlush() {
        urgent = true;
    }

    synchronized void requestFlushIfUnsent() {
        urgent |= pending.hasUnsent();
    }

    /** Makes the next call of {@link #run()} write an entry if this node leads, even if nothing is pending. */
    synchronized void requestEntryIfLeader() {
        urgent |= batcher.isLeader();
    }

    void onLeader(boolean isLeader, long term) {
        synchronized (this) {
            if (isLeader) {
                batcher.begin(term, clock.monotonicMicros(), log.recoveredTerm());
            } else {
                batcher.end();
            }
            inFlight = 0;
            paused = false;
            urgent = true;
        }
        run();
    }

    /** Called when a new leader begins its term. Messages to the previous one are in the log by now, or lost. */
    synchronized void onTermStarted(long term) {
        batcher.onTermStarted(term);
        pending.markAllUnsent();
        if (!batcher.isLeader()) {
            inFlight = 0;
        }
        paused = false;
        urgent = true;
    }

    /**
     * Called at intervals. Repeats what failed, and sends commands that could wait.
     *
     * @param expirations operations that expire nodes without heartbeats
     */
    void sweep(byte[] expirations) {
        synchronized (this) {
            long now = clock.monotonicMicros();
            if (pending.isStalled(now, resendMicros)) {
                pending.markAllUnsent();
            }
            if (now - sentMicros >= resendMicros) {
                // The log may have lost it silently.
                inFlight = 0;
            }
            paused = false;
            batcher.setExpirations(expirations);
            urgent |= pending.hasUnsent() || batcher.isWaiting();
        }
        run();
    }

    private boolean sendNext() {
        boolean isLeader;
        long number;
        byte[] next;
        synchronized (this) {
            isLeader = batcher.isLeader();
            if (!urgent || paused || inFlight != 0 || !(isLeader || pending.hasUnsent())) {
                return false;
            }
            out.clear();
            sentMicros = clock.monotonicMicros();
            if (isLeader) {
                batcher.write(out, sentMicros, clock.nowMicros(), termStart, pending);
            } else {
                pending.send(out, sentMicros);
            }
            urgent = pending.hasUnsent() || batcher.isWaiting();
            number = ++lastSent;
            inFlight = number;
            next = out.toBytes();
        }
        (isLeader ? log.propose(next) : log.sendToLeader(next))
                .whenComplete((done, failure) -> onSent(number, failure == null));
        return true;
    }

    /** Called when the leader has received a message, an entry was applied, or the fate of either is unknown. */
    private void onSent(long number, boolean isSuccess) {
        synchronized (this) {
            if (number != inFlight) {
                return;
            }
            inFlight = 0;
            if (!isSuccess) {
                pending.markAllUnsent();
                paused = true;
            }
        }
        run();
    }

    /** Forgets this node's applied commands, up to this number. */
    synchronized void onApplied(long lastCommand) {
        pending.onApplied(lastCommand, clock.monotonicMicros());
    }

    synchronized boolean isLeader() {
        return batcher.isLeader();
    }

    /** Returns how long this node has led; negative if its term has not begun. */
    synchronized long elapsedMicros() {
        return batcher.isStarted() ? batcher.elapsedMicros(clock.monotonicMicros()) : Long.MIN_VALUE / 2;
    }

    /** Receives a message from a node that takes this one for the leader. */
    void onMessage(byte[] message) {
        boolean isUrgent;
        try {
            isUrgent = MessageValidator.isUrgent(message);
        } catch (IllegalArgumentException e) {
            LOG.warn("ignored an invalid message of another node: {}", e.getMessage());
            return;
        }
        enqueue(message, isUrgent);
    }

    /** Writes the leader's own operations to the log, which may lose them. */
    void propose(Consumer<SnapshotWriter> operations) {
        SnapshotWriter message = new SnapshotWriter();
        operations.accept(message);
        enqueue(message.toBytes(), true);
    }

    private void enqueue(byte[] message, boolean isUrgent) {
        synchronized (this) {
            batcher.add(message);
            if (isUrgent) {
                requestEntryIfLeader();
            }
        }
        run();
    }

    /** Sends operations to the leader, which may not receive them. */
    void sendToLeader(byte[] message) {
        if (isLeader()) {
            onMessage(message);
        } else {
            log.sendToLeader(message);
        }
    }
}
