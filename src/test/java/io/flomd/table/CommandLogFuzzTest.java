package io.flomd.table;

import io.flomd.fuzz.FuzzHarness;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.LeaseTraces;
import io.flomd.testing.TestLimits;
import io.flomd.testing.Traces;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Reads the fuzzer's input as a list of commands, each preceded by a length byte. Checks that a table, and a copy that
 * is restored from its snapshot, can apply any such commands.
 */
class CommandLogFuzzTest extends FuzzHarness {
    private static final LockLimits LIMITS = TestLimits.of(20, 10, 10, 3, 10).with(TableLimit.LEASES, 5);
    /** More commands would make a single input slow. The model tests cover long lists. */
    private static final int MAX_COMMANDS = 64;

    @Override
    protected void check(byte[] input) {
        LockTable table = new LockTable(LIMITS, TableZone.UTC, 1);
        LockTable restored = table;
        int at = 0;
        for (int number = 0; number < MAX_COMMANDS && at < input.length; number++) {
            int to = Math.min(input.length, at + 1 + (input[at] & 0xff));
            LockCommand command = readOrNull(Arrays.copyOfRange(input, at + 1, to));
            at = to;
            if (command != null) {
                List<LockEffect> effects = table.apply(command);
                if (restored != table) {
                    requireEqual(restored.apply(command), effects);
                } else if (number > MAX_COMMANDS / 8) {
                    restored = WholeTable.restore(WholeTable.snapshot(table));
                }
            }
        }
        if (restored != table) {
            requireEqual(WholeTable.snapshot(restored), WholeTable.snapshot(table));
        }
        requireEqual(WholeTable.snapshot(WholeTable.restore(WholeTable.snapshot(table))), WholeTable.snapshot(table));
    }

    private static LockCommand readOrNull(byte[] bytes) {
        try {
            return CommandCodec.read(bytes);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    @Override
    protected List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        seeds.add(log(CommandCodecTest.oneOfEachKind()));
        for (int seed = 0; seed < 30; seed++) {
            List<LockCommand> commands =
                    (seed % 2 == 0 ? Traces.mixed(new Random(seed)) : LeaseTraces.mixed(new Random(seed))).commands();
            seeds.add(log(commands.subList(0, Math.min(commands.size(), MAX_COMMANDS))));
        }
        return seeds;
    }

    private static byte[] log(List<LockCommand> commands) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (LockCommand command : commands) {
            byte[] bytes = CommandCodec.write(command);
            if (bytes.length < 256) {
                out.write(bytes.length);
                out.writeBytes(bytes);
            }
        }
        return out.toByteArray();
    }
}
