package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.conformance.Rule;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.collection.DeadlineQueue;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.timestamp.TableZone;
import org.junit.jupiter.api.Test;

/** Tests a sequence that is near its maximum value. */
class SequenceResourceTest {
    private static final ResourceName NAME = ResourceName.of("_s_x[9]");

    @Test
    @Rule("LK-806")
    void counterIsUnsigned32BitAndSkipsZero() {
        SequenceResource sequence = new SequenceResource(NAME, 0, 0);
        SnapshotWriter nearTheEnd = new SnapshotWriter();
        nearTheEnd.writeInt(-2);
        nearTheEnd.writeInt(0);
        sequence.readState(new SnapshotReader(nearTheEnd.toBytes(), TableSnapshot.VERSION));
        ApplyContext context = new ApplyContext(
                new TableState(LockTable.NEWEST_LEVEL, LockLimits.INITIAL, TableZone.UTC, 1), new DeadlineQueue<>());
        Attachment attachment = new Attachment(
                new Session(new SessionId(0, 1), new SessionInfo("", "", null, 0), new LiveCounts()), sequence);
        String[] elements = {"4294967294", "4294967295", "1"};
        for (int i = 0; i < elements.length; i++) {
            Claim claim = new Claim(attachment, i + 1, NAME, LockMode.EX, 0, 0, i);
            sequence.allocate(claim, context);
            assertThat(claim.element).isEqualTo(elements[i]);
        }
    }
}
