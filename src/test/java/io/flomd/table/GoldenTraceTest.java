package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.ZoneTables;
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
 * Recorded commands have the same effects, and lead to the same snapshot, on every JDK and every release of flomd, as
 * long as the table has the level of the recording. Their hashes are stored with them. {@code -Dgolden=write} writes
 * new traces and hashes, which means a new version of the table's behaviour.
 */
class GoldenTraceTest {
    private static final Path FOLDER = Path.of("src/test/resources/golden");
    /** Matches details of effects that did not exist when the hashes were made. */
    private static final Pattern HOLDER = Pattern.compile(", holder=(null|SessionInfo\\[.*])(, reason=null)?]$");

    @ParameterizedTest
    @CsvSource({"traces, 12, 2", "lease-traces, 6, 2", "level-3-traces, 6, 3", "level-4-traces, 8, 4"})
    void recordedTracesProduceRecordedEffectsAndSnapshots(String name, int traces, int level) throws IOException {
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

    /** Returns the hashes of all effects with the final view, and of the snapshot. */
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

    /** These traces contain more kinds of events than the first ones. */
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
