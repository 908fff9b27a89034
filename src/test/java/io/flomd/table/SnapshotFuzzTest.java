package io.flomd.table;

import io.flomd.fuzz.FuzzHarness;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.CompoundTraces;
import io.flomd.testing.LeaseTraces;
import io.flomd.testing.Trace;
import io.flomd.testing.Traces;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32;

/**
 * Checks that any input, with or without a valid header, is either restored as a table or rejected with
 * {@link IllegalArgumentException}. A restored table must survive another snapshot and restore unchanged.
 */
class SnapshotFuzzTest extends FuzzHarness {
    @Override
    protected void check(byte[] input) {
        requireTableOrRefusal(input);
        requireTableOrRefusal(segment(input));
    }

    private static byte[] segment(byte[] body) {
        CRC32 crc = new CRC32();
        crc.update(body);
        return ByteBuffer.allocate(Segment.HEADER_BYTES + body.length)
                .putInt(body.length)
                .putInt((int) crc.getValue())
                .put(body)
                .array();
    }

    private static void requireTableOrRefusal(byte[] snapshot) {
        LockTable table;
        try {
            table = WholeTable.restore(snapshot);
        } catch (IllegalArgumentException e) {
            require(e.getMessage() != null, "a refusal says why");
            return;
        }
        byte[] written = WholeTable.snapshot(table);
        LockTable again = WholeTable.restore(written);
        requireEqual(WholeTable.snapshot(again), written);
        requireEqual(WholeTable.view(again), WholeTable.view(table));
    }

    @Override
    protected List<byte[]> seeds() throws Exception {
        List<byte[]> seeds = new ArrayList<>();
        for (int seed = 0; seed < 40; seed++) {
            Trace trace = switch (seed % 4) {
                case 0 -> Traces.mixed(new Random(seed));
                case 1 -> Traces.withOptions(new Random(seed));
                case 2 -> CompoundTraces.of(new Random(seed));
                default -> LeaseTraces.mixed(new Random(seed));
            };
            LockTable table = new LockTable(LockLimits.INITIAL.with(TableLimit.LEASES, 5), TableZone.UTC, 1);
            List<LockCommand> commands = trace.commands();
            commands.subList(0, Math.min(commands.size(), 40)).forEach(table::apply);
            byte[] snapshot = WholeTable.snapshot(table);
            seeds.add(snapshot);
            // Also add the snapshot without its header as a seed, because the harness tries each input with a valid
            // header prepended.
            seeds.add(Arrays.copyOfRange(snapshot, Segment.HEADER_BYTES, snapshot.length));
        }
        return seeds;
    }
}
