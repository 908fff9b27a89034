package io.flomd.cluster;

import io.flomd.table.CommandCodec;
import io.flomd.table.SnapshotReader;
import io.flomd.table.model.LockCommand;

/**
 * Validates a node's message before the leader writes it to the log, because an unreadable entry would stop every node.
 */
final class MessageValidator implements EntryOperations.Handler {
    private boolean urgent;

    private MessageValidator() {}

    /**
     * Validates a message, and returns whether a client or node is waiting for its result.
     *
     * @throws IllegalArgumentException if the message is damaged, or contains an operation that only the leader may
     *     create
     */
    static boolean isUrgent(byte[] message) {
        MessageValidator check = new MessageValidator();
        EntryOperations.read(new SnapshotReader(message, EntryCodec.VERSION), check);
        return check.urgent;
    }

    @Override
    public void onOpenNode(String id, long epoch, long process, long sentMicros, int level) {
        urgent = true;
    }

    @Override
    public void onCloseNode(int node, long epoch) {
        urgent = true;
    }

    @Override
    public void onDeparture(int node, long epoch, boolean isStopping, boolean hasPromised) {
        urgent = true;
    }

    @Override
    public void onRenew(int node, long epoch, long sentMicros) {
        // A heartbeat is not urgent: it can wait for the next entry.
    }

    @Override
    public void onCommands(int node, long epoch, long first, int count, SnapshotReader commands) {
        urgent = true;
        for (int i = 0; i < count; i++) {
            LockCommand command = CommandCodec.read(commands, 0);
            if (command instanceof LockCommand.RaiseLevel) {
                throw new IllegalArgumentException("only the leader raises the level");
            } else if (command instanceof LockCommand.Recover) {
                throw new IllegalArgumentException("only the leader recovers the cluster");
            }
        }
    }

    @Override
    public void onDigest(int node, long check, long digest) {
        // A digest is not urgent: it can wait for the next entry.
    }
}
