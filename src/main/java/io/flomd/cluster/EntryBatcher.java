package io.flomd.cluster;

import io.flomd.cluster.EntryCodec.Head;
import io.flomd.cluster.EntryCodec.TermStart;
import io.flomd.table.SnapshotWriter;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Builds the leader's log entries from the messages of other nodes, the leader's own commands, and the expirations of
 * nodes. Not thread-safe.
 */
final class EntryBatcher {
    /** The target size of the messages in one entry. The last message may exceed it. */
    static final int MAX_ENTRY_BYTES = 256 * 1024;
    /** The maximum length of an entry, including the last message and the leader's own commands. */
    static final int MAX_LOG_ENTRY_BYTES = 2 * MAX_ENTRY_BYTES;
    /** The maximum total size of queued messages. Further messages are dropped, and their senders resend them. */
    static final int MAX_WAITING_BYTES = 16 * 1024 * 1024;

    private static final byte[] NOTHING = {};

    private final Deque<byte[]> messages = new ArrayDeque<>();
    private final TermClock clock;
    private byte[] expirations = NOTHING;
    private long waitingBytes;
    private boolean isLeader;
    private long term;
    private boolean started;
    private long recoveredTerm;

    EntryBatcher(TermClock clock) {
        this.clock = clock;
    }

    /** @param recovered see {@link ReplicatedLog#recoveredTerm} */
    void begin(long newTerm, long monotonicMicros, long recovered) {
        end();
        recoveredTerm = recovered;
        isLeader = true;
        term = newTerm;
        clock.begin(monotonicMicros);
    }

    /** Ends this node's term and drops the queued messages, which their senders will resend to the next leader. */
    void end() {
        messages.clear();
        expirations = NOTHING;
        waitingBytes = 0;
        isLeader = false;
        started = false;
    }

    boolean isLeader() {
        return isLeader;
    }

    /**
     * Called when the first entry of a term is applied. If this node is the leader of that term, it may now write
     * further entries.
     */
    void onTermStarted(long startedTerm) {
        started = isLeader && term == startedTerm;
    }

    /** Whether this node leads and its first entry is applied. */
    boolean isStarted() {
        return started;
    }

    void add(byte[] message) {
        if (isLeader && waitingBytes + message.length <= MAX_WAITING_BYTES) {
            messages.add(message);
            waitingBytes += message.length;
        }
    }

    /** @param operations the operations that expire nodes whose lease has run out */
    void setExpirations(byte[] operations) {
        expirations = operations;
    }

    /**
     * Whether this node is the leader and has something to write apart from its own commands: the first entry of its
     * term, queued messages, or expirations.
     */
    boolean isWaiting() {
        return isLeader && (!started || !messages.isEmpty() || expirations.length > 0);
    }

    /**
     * Writes the next entry. The first entry of a term contains only the term's settings and, in a recovered cluster,
     * the recovery operation.
     *
     * @param isOwnFirst whether the leader has delayed its own commands, so that the messages must not overtake them
     */
    void write(
            SnapshotWriter out,
            long monotonicMicros,
            long wallMicros,
            TermStart start,
            PendingCommands own,
            boolean isOwnFirst) {
        long elapsedMicros = clock.elapsedMicros(monotonicMicros);
        EntryCodec.writeHead(
                out, new Head(EntryCodec.VERSION, term, wallMicros, elapsedMicros, started ? null : start));
        if (started) {
            if (isOwnFirst && own.hasUnsent()) {
                own.send(out, monotonicMicros);
            }
            while (!messages.isEmpty() && out.length() < MAX_ENTRY_BYTES) {
                byte[] message = messages.remove();
                waitingBytes -= message.length;
                out.append(message);
            }
            // Write the expirations after the messages. If one of the messages contains a node's heartbeat, that
            // heartbeat is applied first, and the node is not expired.
            out.append(expirations);
            expirations = NOTHING;
            if (!isOwnFirst && own.hasUnsent()) {
                own.send(out, monotonicMicros);
            }
        } else if (recoveredTerm > 0) {
            EntryOperations.writeRecover(out, recoveredTerm);
        }
    }
}
