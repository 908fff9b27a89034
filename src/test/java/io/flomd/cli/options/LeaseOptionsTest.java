package io.flomd.cli.options;

import static io.flomd.testing.ScriptedServer.first;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cli.CommandRun;
import io.flomd.cli.terminal.CommandContext;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.Output;
import io.flomd.cli.terminal.Termination;
import io.flomd.client.LockRequest;
import io.flomd.testing.ScriptedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the options that need a lease, and the error messages when they are used incorrectly. */
class LeaseOptionsTest {
    @TempDir
    Path dir;

    private CommandSettings read(String args) throws CommandFailure {
        CommandContext context = new CommandContext(
                Map.of(),
                dir,
                "tester",
                dir,
                dir,
                List.of(),
                new Output(java.io.OutputStream.nullOutputStream(), java.io.OutputStream.nullOutputStream()),
                false);
        CommandLine line = CommandLine.parse(args.split(" "));
        return new SettingsReader(new CommandSettings(line, OptionRules.check(line, context.output())), context).read();
    }

    @ParameterizedTest
    @CsvSource({"--kill-after=27s, 27000", "--kill-after=10m, 28000", "--kill-after=10m --lease=2m, 60000"})
    void watcherKillsTheCommandBeforeTheServerStopsWaiting(String options, int millis) throws CommandFailure {
        assertThat(read(options + " -- true").terminationByWatcher().killAfterMillis())
                .isEqualTo(millis);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-r a -- true | 0 | 0 | 0",
                "--lease -- true | 30000 | 0 | 0",
                "--lease true | 30000 | 0 | 0",
                "--lease=1m true | 60000 | 0 | 0",
                "--lease=0x1000 true | 4096 | 0 | 0",
                "--keep=50m true | 30000 | 3000000 | 0",
                "-r /a --once-per=minute true | 120000 | 0 | 0",
                "--keep 50m true | 30000 | 3000000 | 0",
                "--hold=2h --lease=10s true | 10000 | 0 | 7200000",
                "--keep=1s --hold=1000ms true | 30000 | 1000 | 1000",
                "-e no -o 0 --lease true | 30000 | 0 | 0",
                "--keep=30d true | 30000 | 2592000000 | 0",
                "--take | 30000 | 0 | 0",
                "--take=10s --lease | 10000 | 0 | 0",
                "--take=10m --keep=1h | 30000 | 3600000 | 0",
            })
    void leaseLasts30SecondsUnlessCommandLineSetsItsDuration(String args, long lease, long keep, long hold)
            throws CommandFailure {
        CommandSettings settings = read(args);
        assertThat(List.of((long) settings.leaseMillis, settings.keepMillis, settings.holdMillis))
                .containsExactly(lease, keep, hold);
    }

    @Test
    void usesLeaseWhenConfigurationFileEnablesIt() throws IOException, CommandFailure {
        Path file = Files.writeString(dir.resolve(".flom"), "[Resource]\nLease=60000\n");
        assertThat(read("true").leaseMillis).isEqualTo(60_000);
        assertThat(read("--lease true").leaseMillis).isEqualTo(60_000);
        assertThat(read("--lease=5s true").leaseMillis).isEqualTo(5_000);
        assertThat(read("--take").takeMillis).isEqualTo(3_600_000);
        Path without = Files.writeString(dir.resolve("without"), "[Resource]\nLease=0\n");
        assertThat(read("-c " + without + " true").leaseMillis).isZero();
        assertThat(file).exists();
    }

    @Test
    void maximumHoldTimeIncludesExtraTimeForKillingTheCommand() throws CommandFailure {
        LockRequest request = LockRequest.of("a");
        assertThat(LeaseOptions.withTimes(request, read("--hold=1m --kill-after=2s true"))
                        .holdMillis())
                .isEqualTo(60_000 + 2_000 + Termination.KILL_LIMIT_MILLIS);
        assertThat(LeaseOptions.withTimes(request, read("--hold=1m --on-lost=continue true"))
                        .holdMillis())
                .isEqualTo(60_000);
        assertThat(LeaseOptions.withTimes(request, read("--hold=2147483647 --kill-after=2147483647 true"))
                        .holdMillis())
                .isEqualTo(2L * Integer.MAX_VALUE + Termination.KILL_LIMIT_MILLIS);
        assertThat(LeaseOptions.withTimes(request, read("--lease true"))).isEqualTo(request);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "--lease=0 -- true | --lease: '0' is an invalid value; expected a time of at least 1ms, such as 10m",
                "--keep=-1 -- true | --keep: '-1' is an invalid value; expected a time of at least 1ms, such as 10m",
                "--hold 0s -- true | --hold: '0s' is an invalid value; expected a time of at least 1ms, such as 10m",
                "--take=0 | --take: '0' is an invalid value; expected a time of at least 1ms, such as 10m",
                "--keep=50m --hold=10m -- true | --keep=50m is longer than --hold=10m; the keep time must not exceed the hold time",
                "--keep=1001ms --hold=1s -- true | --keep=1001ms is longer than --hold=1s; the keep time must not exceed the hold time",
                "-r a.b --keep=1m -- true | --keep is not supported for 'a.b', which gives each client its own element;"
                        + " use a plain lock, such as /backup, or a semaphore, such as licences[5]",
                "-r _s_a[1] --keep=1m -- true | --keep is not supported for '_s_a[1]', which gives each client its own"
                        + " element; use a plain lock, such as /backup, or a semaphore, such as licences[5]",
                "-r _t_%H[1] --keep=1m -- true | --keep is not supported for '_t_%H[1]', which gives each client its own"
                        + " element; use a plain lock, such as /backup, or a semaphore, such as licences[5]",
                "-e no --lease -- true | a request with a lease cannot wait for the resource to be created; use -e no with -o 0, or without a"
                        + " lease",
                "-e no -o 5s --keep=1m -- true | a request with a lease cannot wait for the resource to be created; use -e no with -o 0,"
                        + " or without a lease",
                "--keep-if=success -- true | --keep-if has no effect without --keep=TIME",
                "--take --lease=1m | --take=TIME sets how long the lock is held; omit the time from --lease",
                "-s /nonexistent --release-key= | --release-key: '' is an invalid value; expected the key that --take printed",
                "-s /nonexistent --release-key=key | --release-key: 'key' is an invalid value; expected the key that --take printed",
            })
    void explainsInvalidLeaseOptions(String args, String message) {
        assertThat(CommandRun.of(args.split(" "))).isEqualTo(new CommandRun(99, "", "flom: " + message + "\n"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--keep=x true | Cannot parse integer value 'x' for --keep",
                "--lease= true | Cannot parse integer value '' for --lease",
                "--take=2147483648 | Integer value '2147483648' for --take out of range",
                "--hold | Missing argument for --hold",
                "--release-key | Missing argument for --release-key",
            })
    void rejectsMissingOrUnparsableValue(String args, String reason) {
        assertThat(CommandRun.of(args.split(" ")).asTheOriginal())
                .isEqualTo(new CommandRun(99, "", "option parsing failed: " + reason + "\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--lease", "--keep=1m", "--hold=1m", "--take", "--release-key=0123456789012345678901"})
    void failsWhenServerDoesNotSupportLeases(String option) {
        Path ran = dir.resolve("ran");
        List<String> args = new ArrayList<>(List.of(option));
        if (!option.startsWith("--take") && !option.startsWith("--release-key")) {
            args.addAll(List.of("--", "touch", ran.toString()));
        }
        try (ScriptedServer original = new ScriptedServer(first(-14))) {
            CommandRun run = CommandRun.at(original.port(), args.toArray(new String[0]));
            assertThat(run.exitStatus()).isEqualTo(99);
            assertThat(run.out()).isEmpty();
            assertThat(run.err())
                    .contains("server 127.0.0.1:" + original.port()
                            + " does not support leases; upgrade the server to flomd 1.3.0 or later\n");
        }
        assertThat(ran).doesNotExist();
    }
}
