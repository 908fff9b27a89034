package io.flomd.table;

import io.flomd.fuzz.FuzzHarness;
import io.flomd.table.model.LockCommand;
import io.flomd.testing.LeaseTraces;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Checks that any input is either decoded or rejected with {@link IllegalArgumentException}, and that a decoded command
 * survives a round trip.
 */
class CommandCodecFuzzTest extends FuzzHarness {
    private static final int SEEDS_OF_TRACES = 200;

    @Override
    protected void check(byte[] input) {
        LockCommand command;
        try {
            command = CommandCodec.read(input);
        } catch (IllegalArgumentException e) {
            require(e.getMessage() != null, "a refusal says why");
            return;
        }
        byte[] written = CommandCodec.write(command);
        LockCommand again = CommandCodec.read(written);
        requireEqual(again, command);
        requireEqual(CommandCodec.write(again), written);
    }

    @Override
    protected List<byte[]> seeds() {
        List<LockCommand> commands = new ArrayList<>(CommandCodecTest.oneOfEachKind());
        for (int seed = 0; commands.size() < SEEDS_OF_TRACES; seed++) {
            commands.addAll(LeaseTraces.mixed(new Random(seed)).commands());
        }
        return commands.stream().map(CommandCodec::write).toList();
    }
}
