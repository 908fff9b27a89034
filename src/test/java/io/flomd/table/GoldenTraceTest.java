package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.ZoneTables;
import io.flomd.resource.JobVerdict;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.JobRun;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.testing.CompoundTraces;
import io.flomd.testing.GoldenFiles;
import io.flomd.testing.LeaseTraces;
import io.flomd.testing.StopTraces;
import io.flomd.testing.Trace;
import io.flomd.testing.Traces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that recorded commands produce the same effects and the same snapshots on every JDK and in every release of
 * flomd, provided that the table has the level at which they were recorded. Every table level needs a recording, which
 * {@code -Dgolden=write} creates.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GoldenTraceTest {
    private static final Path FOLDER = Path.of("src/test/resources/golden");

    record Recording(String name, int traces, int level) {
        Path file() {
            return FOLDER.resolve(name + ".txt");
        }

        List<List<LockCommand>> read() throws IOException {
            return TraceReplay.traces(Files.readAllLines(file()));
        }
    }

    static Stream<Recording> recordings() {
        return IntStream.rangeClosed(LockTable.FIRST_LEVEL, LockTable.NEWEST_LEVEL)
                .boxed()
                .flatMap(level -> recordingsOf(level).stream());
    }

    private static List<Recording> recordingsOf(int level) {
        String name = "level-" + level + "-traces";
        return switch (level) {
            case 1, 3 -> List.of(new Recording(name, 6, level));
            case 2 -> List.of(new Recording("traces", 12, level), new Recording("lease-traces", 6, level));
            case 4 -> List.of(new Recording(name, 8, level));
            default -> List.of(new Recording(name, 16, level));
        };
    }

    /** This test runs first, because it creates the recording of a new table level, which the others read. */
    @Order(1)
    @ParameterizedTest
    @MethodSource("recordings")
    void replayingRecordedCommandsGivesSameResults(Recording recording) throws IOException {
        GoldenFiles.checkRecording(
                recording.file(), lines -> TraceReplay.withHashes(lines, recording.level), () -> generate(recording));
        assertThat(recording.read()).hasSize(recording.traces);
    }

    @Test
    void everyKindOfCommandChangesTheTableAtNewestLevel() throws IOException {
        Set<Class<?>> missing = new HashSet<>(kindsOf(LockCommand.class).toList());
        for (List<LockCommand> trace : newestTraces()) {
            LockTable table = TraceReplay.newTable(trace, LockTable.NEWEST_LEVEL);
            for (LockCommand command : trace) {
                byte[] before = missing.contains(command.getClass()) ? WholeTable.snapshot(table) : null;
                long beforeMicros = table.nowMicros();
                table.apply(command);
                // A command that advances the time changes the snapshot even if it does nothing else.
                if (before != null
                        && table.nowMicros() == beforeMicros
                        && !Arrays.equals(before, WholeTable.snapshot(table))) {
                    missing.remove(command.getClass());
                }
            }
        }
        assertThat(missing)
                .as("commands that no trace of table level %d exercises", LockTable.NEWEST_LEVEL)
                .isEmpty();
    }

    @Test
    void newestTracesReachEveryOutcomeOfJobsAndResumptions() throws IOException {
        Set<JobVerdict> verdicts = EnumSet.noneOf(JobVerdict.class);
        Set<JobRun.Outcome> outcomes = EnumSet.noneOf(JobRun.Outcome.class);
        Set<String> resumptions = new HashSet<>();
        boolean hasDroppedRun = false;
        for (List<LockCommand> trace : newestTraces()) {
            LockTable table = TraceReplay.newTable(trace, LockTable.NEWEST_LEVEL);
            for (LockCommand command : trace) {
                for (LockEffect effect : table.apply(command)) {
                    if (effect instanceof LockEffect.Resumed resumed) {
                        resumptions.add(String.valueOf(resumed.refusal()));
                    }
                }
                if (command instanceof LeaseCommand.TellJob told) {
                    verdicts.add(table.jobs()
                            .answer(told.key(), told.message(), told.wallMillis())
                            .verdict());
                }
                for (JobHistory job : table.jobs().all()) {
                    job.runs().forEach(run -> outcomes.add(run.outcome()));
                    hasDroppedRun |= !job.dropped().isEmpty();
                }
            }
        }
        assertThat(verdicts).containsExactly(JobVerdict.values());
        assertThat(outcomes).containsExactly(JobRun.Outcome.values());
        assertThat(resumptions).as("a success and the three refusals").hasSize(4);
        assertThat(hasDroppedRun).as("a history has overflowed").isTrue();
    }

    private static List<List<LockCommand>> newestTraces() throws IOException {
        return recordingsOf(LockTable.NEWEST_LEVEL).get(0).read();
    }

    private static Stream<Class<?>> kindsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(GoldenTraceTest::kindsOf)
                : Stream.of(type);
    }

    private static List<String> generate(Recording recording) {
        List<String> lines = new ArrayList<>();
        lines.add("# Commands as CommandCodec writes them, and after each trace the hashes that TraceReplay computes.");
        for (int index = 0; index < recording.traces; index++) {
            for (LockCommand command : generate(recording.level, index)) {
                lines.add(HexFormat.of().formatHex(CommandCodec.write(command)));
            }
            lines.add("=");
        }
        return lines;
    }

    private static List<LockCommand> generate(int level, int index) {
        Random random = new Random((100L * level + index) * 0x9E3779B97F4A7C15L);
        if (level < 3) {
            return commandsOf(level == LockTable.FIRST_LEVEL ? Traces.mixed(random) : LeaseTraces.mixed(random));
        } else if (level < 5) {
            return commandsOf(level == 3 ? CompoundTraces.plain(random) : CompoundTraces.withDeadlocks(random));
        } else if (index % 4 == 0) {
            return RestartTraces.generate(random, level);
        } else if (index % 4 == 1 && level >= 6) {
            return JobTraces.generate(random, level);
        }
        Trace trace = LeaseTraces.withCrashes(
                index % 8 == 2 ? LeaseTraces.withRecoveries(random) : CompoundTraces.withDeadlocks(random), random);
        trace = level >= 8 ? StopTraces.withStopTimes(trace, random) : trace;
        trace = level >= 8 ? LeaseTraces.withWithdrawals(trace, random) : trace;
        return commandsOf(level >= 6 ? LeaseTraces.withDeliveries(trace, random) : trace);
    }

    private static List<LockCommand> commandsOf(Trace trace) {
        List<LockCommand> commands = new ArrayList<>();
        commands.add(new LockCommand.Configure(1, 0, trace.limits(), ZoneTables.of(trace.zone())));
        commands.addAll(trace.commands());
        return commands;
    }
}
