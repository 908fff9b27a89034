package io.flomd.table;

import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.timestamp.TableZone;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Computes the hashes in a file of golden traces. A line is a comment, a command in hexadecimal, or an equals sign with
 * the hashes of the trace that it ends.
 *
 * <p>{@code golden-results.sh} runs this class with the lock table of a release. At each table level, it may therefore
 * call only what the first release with that table level has.
 */
public final class TraceReplay {
    /** Matches the fields that were added to effects after the first hashes were recorded. */
    private static final Pattern HOLDER = Pattern.compile(", holder=(null|SessionInfo\\[.*])(, reason=null)?]$");

    private TraceReplay() {}

    /** Replaces the hashes in a file. The arguments are the file and its table level. */
    public static void main(String[] arguments) throws IOException {
        Path file = Path.of(arguments[0]);
        Files.write(file, withHashes(Files.readAllLines(file), Integer.parseInt(arguments[1])));
    }

    static List<String> withHashes(List<String> lines, int level) {
        var traces = traces(lines).iterator();
        List<String> replayed = new ArrayList<>();
        for (String line : lines) {
            replayed.add(line.startsWith("=") ? hashes(traces.next(), level) : line);
        }
        return replayed;
    }

    static List<List<LockCommand>> traces(List<String> lines) {
        List<List<LockCommand>> traces = new ArrayList<>();
        List<LockCommand> commands = new ArrayList<>();
        for (String line : lines) {
            if (line.startsWith("=")) {
                traces.add(List.copyOf(commands));
                commands.clear();
            } else if (!line.startsWith("#")) {
                commands.add(CommandCodec.read(HexFormat.of().parseHex(line)));
            }
        }
        return traces;
    }

    /** Returns the table on which a trace starts. A trace with an upgrade starts one table level lower. */
    static LockTable newTable(List<LockCommand> commands, int level) {
        boolean upgrades = commands.stream().anyMatch(LockCommand.RaiseLevel.class::isInstance);
        return new LockTable(upgrades ? level - 1 : level, LockLimits.INITIAL, TableZone.UTC, 1);
    }

    /**
     * Returns two hashes: one of all effects, job verdicts and the final view, and one of the final snapshot. From
     * table level 5 on, the second also covers the snapshot and the memory estimate after each command, because some
     * commands change the state without any effect.
     */
    private static String hashes(List<LockCommand> commands, int level) {
        LockTable table = newTable(commands, level);
        MessageDigest decisions = sha256();
        MessageDigest states = sha256();
        for (LockCommand command : commands) {
            for (LockEffect effect : table.apply(command)) {
                add(decisions, HOLDER.matcher(EffectText.recorded(effect)).replaceFirst("]"));
            }
            if (level >= 6 && command instanceof LeaseCommand.TellJob told) {
                add(
                        decisions,
                        table.jobs()
                                .answer(told.key(), told.message(), told.wallMillis())
                                .verdict()
                                .word());
            }
            if (level >= 5) {
                states.update(WholeTable.snapshot(table));
                add(states, Long.toString(table.bytes()));
            }
        }
        add(decisions, WholeTable.view(table).toString().replace(", options=" + AcquireOptions.NONE, ""));
        return "= " + HexFormat.of().formatHex(decisions.digest()) + " "
                + HexFormat.of().formatHex(states.digest(WholeTable.snapshot(table)));
    }

    private static void add(MessageDigest digest, String text) {
        digest.update(text.getBytes(StandardCharsets.UTF_8));
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
