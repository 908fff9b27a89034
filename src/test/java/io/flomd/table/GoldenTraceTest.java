package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.ZoneTables;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.CompoundTraces;
import io.flomd.testing.GoldenFiles;
import io.flomd.testing.LeaseTraces;
import io.flomd.testing.Trace;
import io.flomd.testing.Traces;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that recorded commands produce the same effects and the same snapshot on every JDK and in every release of
 * flomd, provided that the table has the level at which they were recorded. Hashes of the expected results are stored
 * with the commands. {@code -Dgolden=write} writes new traces and hashes; if that is necessary, the table's behaviour
 * has changed.
 */
class GoldenTraceTest {
    private static final Path FOLDER = Path.of("src/test/resources/golden");
    /** Matches the fields that were added to effects after the hashes were recorded. */
    private static final Pattern HOLDER = Pattern.compile(", holder=(null|SessionInfo\\[.*])(, reason=null)?]$");

    @ParameterizedTest
    @CsvSource({"traces, 12, 2", "lease-traces, 6, 2", "level-3-traces, 6, 3", "level-4-traces, 8, 4"})
    void replayingRecordedCommandsGivesSameResults(String name, int traces, int level) throws IOException {
        Path file = FOLDER.resolve(name + ".txt");
        GoldenFiles.checkRecording(
                () -> replay(file, traces, level), () -> rewrite(file, traces, level, seed -> generate(name, seed)));
    }

    private static void replay(Path file, int traces, int level) throws IOException {
        int hashes = 0;
        List<LockCommand> commands = new ArrayList<>();
        for (String line : Files.readAllLines(file, StandardCharsets.US_ASCII)) {
            if (line.startsWith("#")) {
                continue;
            } else if (line.startsWith("=")) {
                assertThat(hashes(commands, level)).as("trace %d", hashes).isEqualTo(line);
                hashes++;
                commands.clear();
            } else {
                commands.add(CommandCodec.read(HexFormat.of().parseHex(line)));
            }
        }
        assertThat(hashes).isEqualTo(traces);
    }

    /**
     * Applies the commands and returns two hashes: one of all effects and the final view, and one of the final
     * snapshot.
     */
    private static String hashes(List<LockCommand> commands, int level) {
        LockTable table = new LockTable(level, LockLimits.INITIAL, TableZone.UTC, 1);
        MessageDigest digest = sha256();
        for (LockCommand command : commands) {
            for (LockEffect effect : table.apply(command)) {
                String decision = HOLDER.matcher(EffectText.recorded(effect)).replaceFirst("]");
                digest.update(decision.getBytes(StandardCharsets.UTF_8));
            }
        }
        String view = WholeTable.view(table).toString().replace(", options=" + AcquireOptions.NONE, "");
        byte[] decisions = digest.digest(view.getBytes(StandardCharsets.UTF_8));
        return "= " + HexFormat.of().formatHex(decisions) + " "
                + HexFormat.of().formatHex(sha256().digest(WholeTable.snapshot(table)));
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    private static Trace generate(String name, int seed) {
        return switch (name) {
            case "traces" -> ofConnections(seed);
            case "lease-traces" -> withLeases(seed);
            case "level-3-traces" -> CompoundTraces.plain(new Random(seed));
            default -> CompoundTraces.withDeadlocks(new Random(seed));
        };
    }

    private static Trace ofConnections(int seed) {
        return seed % 3 == 0 ? Traces.crowded(new Random(seed)) : Traces.mixed(new Random(seed));
    }

    /** Generates a trace with leases, which contains more kinds of events than a trace that has only connections. */
    private static Trace withLeases(int seed) {
        return LeaseTraces.mixed(new Random(3L * seed + 6));
    }

    private static void rewrite(Path file, int traces, int level, IntFunction<Trace> generator) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add(
                "# Commands of lock tables as CommandCodec writes them, one a line, and behind each trace the hashes that GoldenTraceTest computes.");
        for (int seed = 0; seed < traces; seed++) {
            Trace trace = generator.apply(seed);
            List<LockCommand> commands = new ArrayList<>();
            commands.add(new LockCommand.Configure(1, 0, trace.limits(), ZoneTables.of(trace.zone())));
            commands.addAll(trace.commands());
            commands.forEach(command -> lines.add(HexFormat.of().formatHex(CommandCodec.write(command))));
            lines.add(hashes(commands, level));
        }
        Files.write(file, lines, StandardCharsets.US_ASCII);
    }
}
