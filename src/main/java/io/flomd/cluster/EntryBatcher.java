package io.flomd.cluster;

import io.flomd.cluster.EntryCodec.Head;
import io.flomd.cluster.EntryCodec.TermStart;
import io.flomd.table.SnapshotWriter;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Makes the leader's entries from messages of other nodes, its own commands, and expirations of nodes. Not thread-safe.
 */
final class EntryBatcher {
    /** Size of the messages in one entry; the last message may exceed it. */
    static final int MAX_ENTRY_BYTES = 256 * 1024;
    /** Maximum length of an entry, with the last message and the leader's own commands. */
    static final int MAX_LOG_ENTRY_BYTES = 2 * MAX_ENTRY_BYTES;
    /** Maximum size of waiting messages. Others are dropped, and their nodes send them again. */
    static final int MAX_WAITING_BYTES = 16 * 1024 * 1024;

    private static final byte[] NOTHING = {};

    private final Deque<byte[]> messages = new ArrayDeque<>();
    private byte[] expirations = NOTHING;
    private long waitingBytes;
    private boolean isLeader;
    private long term;
    private long zeroMicros;
    private boolean started;
    private long recoveredTerm;

    /** @param recovered see {@link ReplicatedLog#recoveredTerm} */
    void begin(long newTerm, long monotonicMicros, long recovered) {
        end();
        recoveredTerm = recovered;
        isLeader = true;
        term = newTerm;
        zeroMicros = monotonicMicros;
    }

    /** Ends this node's term. Other nodes send their waiting messages again. */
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

    long elapsedMicros(long monotonicMicros) {
        return monotonicMicros - zeroMicros;
    }

    /** Called when the first entry of a term is applied. If it is from this node, other entries may follow. */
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

    /** @param operations operations that expire nodes without heartbeats */
    void setExpirations(byte[] operations) {
        expirations = operations;
    }

    /** Whether the leader has to write an entry, even without commands of its own. */
    boolean isWaiting() {
        return isLeader && (!started || !messages.isEmpty() || expirations.length > 0);
    }

    /** Writes the next entry. The first one of a term has only its settings, and reports a recovery. */
    void write(SnapshotWriter out, long monotonicMicros, long wallMicros, TermStart start, PendingCommands own) {
        long elapsedMicros = elapsedMicros(monotonicMicros);
        EntryCodec.writeHead(
                out, new Head(EntryCodec.VERSION, term, wallMicros, elapsedMicros, started ? null : start));
        if (started) {
            while (!messages.isEmpty() && out.length() < MAX_ENTRY_BYTES) {
                byte[] message = messages.remove();
                waitingBytes -= message.length;
                out.append(message);
            }
            // After the heartbeats, which may have come just in time.
            out.append(expirations);
            expirations = NOTHING;
            if (own.hasUnsent()) {
                own.send(out, monotonicMicros);
            }
        } else if (recoveredTerm > 0) {
            EntryOperations.writeRecover(out, recoveredTerm);
        }
    }
}
