package io.flomd.cluster;

import io.flomd.table.CommandCodec;
import io.flomd.table.SnapshotWriter;
import io.flomd.table.model.LockCommand;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The commands of this node that have not been applied yet, numbered consecutively from the start of the epoch. They
 * are kept after sending, so that they can be resent if the outcome is unknown. Not thread-safe.
 */
final class PendingCommands {
    /** The number of pending commands at which the queue is full. */
    static final int MAX_COMMANDS = 65_536;
    /** The total size of the pending commands at which the queue is full. */
    static final int MAX_BYTES = 16 * 1024 * 1024;
    /**
     * The maximum length of an encoded command. It is this large because the names in a command can be as long as a
     * whole protocol message.
     */
    static final int MAX_COMMAND_BYTES = 64 * 1024;
    /** The maximum number of commands in one message, so that the commands of several nodes fit into one entry. */
    static final int MAX_COMMANDS_PER_MESSAGE = 1_024;
    /** The target size of the commands in one message. The last command may exceed it. */
    static final int MAX_BYTES_PER_MESSAGE = 48 * 1024;

    private final SnapshotWriter writer = new SnapshotWriter();
    private final Deque<byte[]> sent = new ArrayDeque<>();
    private final Deque<byte[]> unsent = new ArrayDeque<>();
    private int node;
    private long epoch;
    private long applied;
    private long bytes;
    /**
     * The time from which a stall is measured. It is updated whenever a command is applied, and whenever a command is
     * sent while no other command is outstanding.
     */
    private long progressMicros;

    void begin(int nodeNumber, long newEpoch) {
        sent.clear();
        unsent.clear();
        node = nodeNumber;
        epoch = newEpoch;
        applied = 0;
        bytes = 0;
    }

    /** Returns the current epoch, or 0 if none has begun. */
    long epoch() {
        return epoch;
    }

    int size() {
        return sent.size() + unsent.size();
    }

    long bytes() {
        return bytes;
    }

    /** Whether a limit has been reached. Callers may then add only commands that close sessions. */
    boolean isFull() {
        return size() >= MAX_COMMANDS || bytes >= MAX_BYTES;
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    /** Whether sent commands are outstanding and none of them has been applied within the timeout. */
    boolean isStalled(long monotonicMicros, long timeoutMicros) {
        return !sent.isEmpty() && monotonicMicros - progressMicros >= timeoutMicros;
    }

    /** Adds a command; returns false if it is too long. */
    boolean add(LockCommand command) {
        writer.clear();
        CommandCodec.write(command, writer);
        if (writer.length() > MAX_COMMAND_BYTES) {
            return false;
        }
        byte[] written = writer.toBytes();
        unsent.add(written);
        bytes += written.length;
        return true;
    }

    /** Writes the next unsent commands as one operation. */
    void send(SnapshotWriter out, long monotonicMicros) {
        if (sent.isEmpty()) {
            progressMicros = monotonicMicros;
        }
        int count = 0;
        int length = 0;
        for (byte[] command : unsent) {
            if (count == MAX_COMMANDS_PER_MESSAGE || length >= MAX_BYTES_PER_MESSAGE) {
                break;
            }
            count++;
            length += command.length;
        }
        EntryOperations.writeCommands(out, node, epoch, applied + sent.size() + 1, count);
        for (int i = 0; i < count; i++) {
            byte[] command = unsent.remove();
            out.append(command);
            sent.add(command);
        }
    }

    void markAllUnsent() {
        while (!sent.isEmpty()) {
            unsent.addFirst(sent.removeLast());
        }
    }

    /** Removes applied commands, up to this number. */
    void onApplied(long last, long monotonicMicros) {
        if (applied < last) {
            progressMicros = monotonicMicros;
        }
        for (; applied < last; applied++) {
            // A command may be applied after it was marked for resending, so it can be in either queue.
            bytes -= (sent.isEmpty() ? unsent : sent).remove().length;
        }
    }
}
