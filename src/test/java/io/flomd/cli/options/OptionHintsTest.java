package io.flomd.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cli.CommandRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OptionHintsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "--kep=1h job | did you mean --keep?",
                "--qiuet job | did you mean --quiet?",
                "--Show | did you mean --show?",
                "--quantity=2 job | did you mean --resource-quantity?",
                "--frobnicate | flom --help lists the options",
                "-lease job | long options have two dashes: --lease",
                "--timeout 10 job | to limit the wait, use -o with a unit, as in -o 30s",
                "-w 10 /tmp/lock job | to limit the wait, use -o with a unit, as in -o 30s",
                "-n -r /a -- job | -n must be the name of a network interface on this host; to fail immediately if the lock is busy, use -o 0",
                "-r /a -s -- job | -s needs a value: -s FILE; for a shared lock, use -l PR",
                "-r /a -e -- job | -e must be yes or no; a lock is exclusive by default (-l EX)",
                "-E 0 job | to set the exit status for a busy lock, use --busy-status=N",
                "-r /a -c job | -c names a configuration file; to run a shell command, use -- sh -c 'COMMAND'",
                "-q -r /a job | -q needs a whole number; to print nothing if the lock is busy, use --quiet",
                "--reason --take-over -r /a job | --reason needs a value: --reason TEXT",
                "-l shared job | -l must be EX (exclusive), PR (shared), NL, CR, CW or PW, or the long name of one",
                "--kill-mode=process job | --kill-mode must be all or mixed",
                "--keep=366d job | the maximum time for --keep is 365d",
                "-o 30d job | the maximum time for -o is 24d",
            })
    void suggestsCorrectionForCommonMistakes(String args, String hint) {
        CommandRun run = CommandRun.of(args.split(" "));

        assertThat(run.exitStatus()).isEqualTo(99);
        assertThat(run.err()).startsWith("flom: " + hint + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--take-over=no", "--quiet=false"})
    void rejectsUnexpectedValueForFlag(String flag) {
        assertThat(CommandRun.of(flag, "job").err()).contains("takes no value");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-V", "--quiet"})
    void showsUsageExampleWhenCommandToRunIsMissing(String option) {
        CommandRun run = CommandRun.of(option);

        assertThat(run.exitStatus()).isEqualTo(97);
        assertThat(run.err())
                .contains("flom -r /backup -- ./backup", "flom --help")
                .endsWith("\nNo command to execute!\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--hold=",
                "--keep=",
                "--lease=",
                "--take=",
                "--kill-after=",
                "--heartbeat=",
                "--reconnect-timeout=",
                "--extend=kkkkkkkkkkkkkkkkkkkkkk="
            })
    void refusesShortTimeWithoutAUnitAndWarnsAboutLongerOne(String option) {
        CommandRun refused = withoutServer(option + "999");
        assertThat(refused.exitStatus()).isEqualTo(99);
        assertThat(refused.out() + refused.err()).contains("must be a time with a unit, such as 999s or 999ms");
        assertThat(withoutServer(option + "3600").err()).contains(" is 3600ms. Use 3600s for seconds");
        assertThat(withoutServer(option + "3600ms").err()).doesNotContain("warning");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-o3600", "-i3600", "-I3600", "--heartbeat=0"})
    void doesNotWarnAboutMissingTimeUnitForShortOptionsOrZero(String option) {
        assertThat(withoutServer(option).err()).doesNotContain("warning");
    }

    @Test
    void warnsThatNameWithLeadingSlashMeansSingleLockNotSemaphore() {
        assertThat(CommandRun.of("-s", "/nonexistent/socket", "-d", "0", "-r", "/teams/red[2]", "--take")
                        .err())
                .startsWith(
                        "flom: '/teams/red[2]' is a single lock, because it begins with a slash; -r 'teams/red[2]' is a semaphore");
    }

    @Test
    void warnsAboutAPortWithoutAHost() {
        assertThat(withoutServer("-p3115").err()).contains("a port has no effect without -a HOST");
    }

    private static CommandRun withoutServer(String option) {
        return CommandRun.of("-s", "/nonexistent/socket", "-d", "0", "-o", "0", option);
    }
}
