package io.flomd.cli;

import static io.flomd.cli.options.Options.*;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cli.OptionProbes.Probe;
import io.flomd.cli.OptionProbes.Scene;
import io.flomd.cli.OptionProbes.Seen;
import io.flomd.cli.options.Action;
import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.options.Option;
import io.flomd.testing.GoldenFiles;
import io.flomd.testing.SystemRequirements;
import io.flomd.tls.TestAuthority;
import io.flomd.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs flom with every pair of options. flom must either refuse the pair with a reason, or give both options the effect
 * that {@link OptionProbes} describes.
 *
 * <p>The refused pairs are listed in a golden file, so that a change shows up in review. Some options are tested
 * together with additional arguments. If flom refuses those arguments, the pair is listed too.
 */
@Tag("slow")
class OptionPairsTest {
    private static final Path REFUSED = Path.of("src/test/resources/cli/refused-pairs.txt");

    /** Options such as {@code --help} that print a fixed text and ignore all other options. */
    private static final Set<Option> INFORMATIONAL =
            Set.of(HELP, HELP_ALL, VERSION, SIGNAL_LIST, UNIQUE_ID, DEBUG_FEATURE);

    /** Maps an option to the options that it makes irrelevant. */
    private static final Map<Option, Set<Option>> PREVENTED_BY = Map.of(
            // A takeover skips the queue and never finds the lock busy, so the options for those cases have no effect.
            TAKE_OVER, Set.of(QUIET, BUSY_STATUS, PRIORITY),
            // The test of --element locks a set resource. With -e no, that resource is never created.
            RESOURCE_CREATE, Set.of(ELEMENT),
            // If no server is reachable, --without-server runs the command anyway, so flom never uses the exit status
            // for a missing server.
            WITHOUT_SERVER, Set.of(STATUS),
            // With this --on-lost value, flom does not terminate the command when the lock is lost. The two kill
            // options then apply only after a signal.
            ON_LOST, Set.of(KILL_MODE, KILL_AFTER));

    @TempDir
    Path dir;

    private OptionSite site;
    private OptionProbes whenUp;
    private OptionProbes whenDown;
    private int runs;

    @BeforeEach
    void start() throws IOException {
        site = new OptionSite(dir);
        Files.writeString(dir.resolve("other.conf"), "[Monitor]\nKillAfter=7000\n");
        TlsFiles tls = new TestAuthority(dir).files("client");
        assertThat(CommandRun.in(site.up.home(), Map.of(), "-r", "/busy", "--take")
                        .exitStatus())
                .isZero();
        assertThat(CommandRun.in(site.up.home(), Map.of(), "-r", "existing[9999]", "--take")
                        .exitStatus())
                .isZero();
        String key = CommandRun.in(site.up.home(), Map.of(), "-r", "/reserved", "--take")
                .out()
                .strip();
        whenUp = new OptionProbes(site.up, key, tls, dir);
        whenDown = new OptionProbes(site.down, key, tls, dir);
    }

    @AfterEach
    void stop() {
        site.close();
    }

    @Test
    void neverSilentlyIgnoresOptionWhenTwoOptionsAreCombined() throws IOException {
        SystemRequirements.requireInterfaceLo();
        assertThat(ALL)
                .allSatisfy(option ->
                        assertThat(whenUp.of(option)).as("probe of " + option).isNotNull());
        Map<String, List<String>> refused = new TreeMap<>();
        List<String> ignored = new ArrayList<>();
        for (int i = 0; i < ALL.size(); i++) {
            for (Option second : ALL.subList(i, ALL.size())) {
                Option first = ALL.get(i);
                if (!check(first, second, ignored) || (second != first && !check(second, first, ignored))) {
                    refused.computeIfAbsent(first.toString(), key -> new ArrayList<>())
                            .add(second.toString());
                }
            }
        }
        assertThat(ignored).isEmpty();
        GoldenFiles.check(
                REFUSED,
                refused.entrySet().stream()
                        .map(row -> row.getKey() + ": " + String.join(" ", row.getValue()) + "\n")
                        .collect(Collectors.joining()));
    }

    /**
     * Checks that one option has its effect when it is combined with another.
     *
     * @param ignored receives a description if the option was accepted but had no effect
     * @return false if flom refused the pair
     */
    private boolean check(Option option, Option other, List<String> ignored) throws IOException {
        Scene scene = whenUp.of(option).scene();
        // The options -x and -X would shut down the shared server, so run their pairs without a server.
        boolean isDown = scene == Scene.NO_SERVER || other == QUIESCE_EXIT || other == IMMEDIATE_EXIT;
        OptionProbes probes = isDown ? whenDown : whenUp;
        Path home = (isDown ? site.down : site.up).home();
        Probe probe = probes.of(option);
        List<String> args = arguments(probe, probes.of(other));
        Map<String, String> environment = Map.of("FLOM_TRACE_MASK", "0x80", "FLOM_TOKEN", "token" + runs);
        CommandSettings settings = OptionRun.settings(home, environment, args);
        OptionRun run = settings != null && scene == Scene.SETTINGS ? null : OptionRun.of(home, environment, args);
        boolean isInformational =
                INFORMATIONAL.contains(other) && !INFORMATIONAL.contains(option) || other == HELP || other == HELP_ALL;
        if (settings == null && run.exitStatus() == 99) {
            assertThat(run.out() + run.err()).as("the reason for %s", args).containsAnyOf("flom: ", "ERROR: ");
            return false;
        }
        if (run != null && isRefusedAtRunTime(run, isDown)) {
            return false;
        }
        String http = site.requests(environment.get("FLOM_TOKEN"));
        Seen seen = new Seen(settings, OptionRun.context(home, environment), withTrace(run, settings), http);
        boolean isPrevented = PREVENTED_BY.getOrDefault(other, Set.of()).contains(option);
        if (!isInformational
                && !isPrevented
                && !probe.hasEffect().test(seen)
                && !warnsOf(option, run == null ? OptionRun.of(home, environment, args) : run)) {
            ignored.add(option + " in " + String.join(" ", args) + (run == null ? "" : ", status " + run.exitStatus()));
        }
        return true;
    }

    private static boolean warnsOf(Option option, OptionRun run) {
        return run.err()
                .lines()
                .anyMatch(line -> line.startsWith("flom: warning: ") && line.contains(option.toString()));
    }

    /** Whether the library or the server has refused the request, or flom has refused to run without a server. */
    private static boolean isRefusedAtRunTime(OptionRun run, boolean isDown) {
        return run.exitStatus() == 99
                && run.err().contains(isDown ? "does not apply, because" : "flom: ")
                && !run.err().contains("no machine ID");
    }

    /** Adds the trace to standard error if an option has sent it to a file. */
    private static OptionRun withTrace(OptionRun run, CommandSettings settings) throws IOException {
        if (run == null || settings == null || settings.commandTraceFile == null) {
            return run;
        }
        Path trace = Path.of(settings.commandTraceFile);
        return new OptionRun(
                run.exitStatus(),
                run.out(),
                run.err() + (Files.exists(trace) ? Files.readString(trace) : ""),
                run.script());
    }

    /**
     * Builds the command line: both options, the options that they need, and a resource name and a command if the
     * action takes them.
     */
    private List<String> arguments(Probe probe, Probe other) {
        Set<String> words = new LinkedHashSet<>(probe.words());
        words.addAll(other.words());
        if (words.contains("--json") && words.contains("--release=17")) {
            // The --json probe adds --show, which is not needed if --release is the action.
            words.remove("--show");
        }
        Action action = Action.RUN;
        for (String word : words) {
            Option option = named(word.replaceFirst("^--([^=]*).*", "$1"));
            action = option == null || option.selects == null ? action : option.selects;
        }
        if (action == Action.RUN || action == Action.TAKE) {
            // The site's HTTP service revokes nothing, so a takeover would wait for the holder to stop.
            if (probe.scene() == Scene.BUSY && !words.contains("--take-over")) {
                words.add("-r/busy");
            } else if (words.stream().noneMatch(word -> word.startsWith("-r") || word.startsWith("--resource-name"))) {
                words.add("-r/path{n}");
            }
        }
        if (action == Action.RUN) {
            words.add("job");
        }
        String number = Integer.toString(++runs);
        return words.stream()
                .map(word -> word.replace(OptionProbes.UNIQUE, number))
                .toList();
    }
}
