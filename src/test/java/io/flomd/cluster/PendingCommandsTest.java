package io.flomd.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.ResourceName;
import io.flomd.table.CommandCodec;
import io.flomd.table.SnapshotReader;
import io.flomd.table.SnapshotWriter;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the numbering, the limits and the resending of commands that have not been applied yet. */
class PendingCommandsTest {
    private final PendingCommands stream = new PendingCommands();

    @BeforeEach
    void begin() {
        stream.begin(1, 1);
    }

    private void add(int count) {
        for (int i = 0; i < count; i++) {
            stream.add(new LockCommand.RevokeSession(new SessionId(1, i), 0, ""));
        }
    }

    /** Sends the next batch, and returns the number of its first command and the count of its commands. */
    private List<Long> send() {
        SnapshotWriter out = new SnapshotWriter();
        stream.send(out, 0);
        List<Long> sent = new ArrayList<>();
        EntryOperations.read(new SnapshotReader(out.toBytes(), 1), new ClusterPartsRecorder(sent));
        return sent;
    }

    @Test
    void resendsCommandsUntilTheyAreApplied() {
        add(3);
        assertThat(send()).containsExactly(1L, 3L);
        add(2);
        assertThat(send()).containsExactly(4L, 2L);
        stream.onApplied(1, 0);
        stream.markAllUnsent();
        assertThat(send()).containsExactly(2L, 4L);
        stream.markAllUnsent();
        stream.onApplied(3, 0);
        assertThat(send()).containsExactly(4L, 2L);
        stream.onApplied(5, 0);
        assertThat(stream.size()).isZero();
        assertThat(stream.bytes()).isZero();
    }

    @Test
    void limitsNumberOfCommandsPerMessage() {
        add(PendingCommands.MAX_COMMANDS_PER_MESSAGE + 1);
        assertThat(send()).containsExactly(1L, (long) PendingCommands.MAX_COMMANDS_PER_MESSAGE);
        assertThat(send()).containsExactly(PendingCommands.MAX_COMMANDS_PER_MESSAGE + 1L, 1L);
    }

    @Test
    void queueIsFullWhenNumberOfPendingCommandsReachesLimit() {
        add(PendingCommands.MAX_COMMANDS - 1);
        assertThat(stream.isFull()).isFalse();
        add(1);
        assertThat(stream.isFull()).isTrue();
        send();
        assertThat(stream.isFull()).isTrue();
        stream.onApplied(1, 0);
        assertThat(stream.isFull()).isFalse();
    }

    @Test
    void queueIsFullWhenPendingCommandsReachByteLimit() {
        LockCommand command = new LockCommand.RevokeSession(new SessionId(1, 1), 0, "x".repeat(250));
        int length = CommandCodec.write(command).length;
        while (stream.bytes() + length < PendingCommands.MAX_BYTES) {
            stream.add(command);
        }
        assertThat(stream.isFull()).isFalse();
        stream.add(command);
        assertThat(stream.isFull()).isTrue();
    }

    @Test
    void rejectsCommandLongerThanLimit() {
        int rest = CommandCodec.write(release(1_000)).length - 1_000;
        // Subtract one, because the encoding needs one more byte to store a length of 8,192 or more.
        int longest = PendingCommands.MAX_COMMAND_BYTES - rest - 1;
        assertThat(stream.add(release(longest))).isTrue();
        assertThat(stream.bytes()).isEqualTo(PendingCommands.MAX_COMMAND_BYTES);
        assertThat(stream.add(release(longest + 1))).isFalse();
        assertThat(stream.size()).isEqualTo(1);
    }

    private static LockCommand release(int nameLength) {
        return new LockCommand.Release(new SessionId(1, 1), 1, 0, ResourceName.of("r".repeat(nameLength)), false);
    }

    @Test
    void detectsStallWhenCommandsAreNotAppliedInTime() {
        assertThat(stream.isStalled(1_000, 10)).isFalse();
        add(2);
        stream.send(new SnapshotWriter(), 1_000);
        assertThat(stream.isStalled(1_009, 10)).isFalse();
        assertThat(stream.isStalled(1_010, 10)).isTrue();
        stream.onApplied(1, 1_010);
        assertThat(stream.isStalled(1_019, 10)).isFalse();
        stream.onApplied(2, 1_010);
        assertThat(stream.isStalled(9_999, 10)).isFalse();
    }

    /** Records the number of the first command in a batch, and the count of its commands. */
    private record ClusterPartsRecorder(List<Long> sent) implements EntryOperations.Handler {
        @Override
        public void onCloseNode(int node, long epoch) {}

        @Override
        public void onOpenNode(String name, long epoch, long process, long sentMicros, int level) {}

        @Override
        public void onDeparture(int node, long epoch, boolean isStopping, boolean hasPromised) {}

        @Override
        public void onRenew(int node, long epoch, long sentMicros) {}

        @Override
        public void onCommands(int node, long epoch, long first, int count, SnapshotReader commands) {
            sent.add(first);
            sent.add((long) count);
            for (int i = 0; i < count; i++) {
                CommandCodec.read(commands, 0);
            }
        }

        @Override
        public void onDigest(int node, long check, long digest) {}
    }
}
