package io.flomd.cli.options;

import io.flomd.cli.options.Option.Argument;
import io.flomd.text.EditDistance;
import io.flomd.text.EscapedText;
import io.flomd.text.TimeWithUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Suggests corrections for mistakes in the command line, including those that users of {@code flock} tend to make. */
final class OptionHints {
    private static final String SEE_HELP = "flom --help lists the options";
    private static final String TIMEOUT = "to limit the wait, use -o with a unit, as in -o 30s";
    private static final String NO_WAIT = "to fail immediately if the lock is busy, use -o 0";
    private static final String SHARED = "for a shared lock, use -l PR";
    private static final String EXCLUSIVE = "a lock is exclusive by default (-l EX)";
    private static final long DAY_MILLIS = 24 * 3_600_000;
    /** Maximum number of wrong, missing or swapped letters in a misspelled option. */
    private static final int MAX_TYPOS = 2;

    private OptionHints() {}

    /**
     * Returns a hint for an unknown option.
     *
     * @param spelling the option as it was typed, with its dashes
     */
    static String forUnknown(String spelling) {
        String equivalent = equivalent(spelling);
        if (equivalent != null) {
            return equivalent;
        }
        List<String> similar = spelling.startsWith("--") ? similarTo(spelling.substring(2)) : List.of();
        return similar.isEmpty() ? SEE_HELP : "did you mean " + String.join(" or ", similar) + "?";
    }

    /**
     * Returns what replaces a removed option, or an option of flock or a similar tool. Returns null if nothing does.
     */
    private static @Nullable String equivalent(String spelling) {
        return switch (spelling) {
            case "-w", "--wait", "--timeout" -> TIMEOUT;
            case "--nonblock", "--nb", "--nonblocking", "--no-wait", "--nowait", "--try" -> NO_WAIT;
            case "--shared", "--read" -> SHARED;
            case "--exclusive", "--write" -> EXCLUSIVE;
            case "-E", "--conflict-exit-code" -> "to set the exit status for a busy lock, use --busy-status=N";
            case "-u", "--unlock" ->
                "--release-key=KEY releases a lock reserved with --take, and --release=NAME revokes any lock";
            case "--command" -> "to run a shell command, use -- sh -c 'COMMAND'";
            case "--name", "--lock", "--resource" -> "to name the lock, use -r NAME";
            case "--host", "--server" -> "to specify the server, use -a HOST";
            case "--ttl" ->
                "--hold=TIME limits how long a command runs, and --lease=TIME is the time to live of a lease";
            case "--list", "--ls" -> "to list the locks, use --show";
            case "--replace" -> "to supersede older requests that are waiting, use --group=NAME";
            case "--give-back" -> "to release a reservation, use --release-key=KEY";
            default -> null;
        };
    }

    /**
     * Returns the options whose names are most similar to the typed name. If no name is similar, returns the options
     * whose names contain the typed name.
     */
    private static List<String> similarTo(String typed) {
        String name = typed.toLowerCase(Locale.ROOT);
        List<String> closest = new ArrayList<>();
        List<String> containing = new ArrayList<>();
        int fewest = Math.min(MAX_TYPOS, name.length() / 3);
        for (Option option : Options.ALL) {
            int typos = EditDistance.of(name, option.name);
            if (typos < fewest) {
                fewest = typos;
                closest.clear();
            }
            if (typos == fewest) {
                closest.add(option.toString());
            }
            if (name.length() > 2 && option.name.contains(name)) {
                containing.add(option.toString());
            }
        }
        return closest.isEmpty() ? containing : closest;
    }

    static String forSingleDash(String word) {
        return "long options have two dashes: -" + EscapedText.of(word);
    }

    static String forMissingValue(Option option, String spelling) {
        return withFlockHabit(spelling + " needs a value: " + spelling + " " + option.placeholder(), spelling);
    }

    static String forNonNumber(Option option, String spelling, String value) {
        if (option.argument == Argument.TIME) {
            return "a time is a number of milliseconds, or has a unit: 250ms, 1.5s, 10m, 2h, 1d";
        }
        boolean meansQuiet = spelling.equals("-q") && value.startsWith("-");
        return spelling + " needs a whole number" + (option.argument == Argument.SECONDS ? " of seconds" : "")
                + (meansQuiet ? "; to print nothing if the lock is busy, use --quiet" : "");
    }

    static String forLargeNumber(Option option, String spelling, long max) {
        return option.argument == Argument.TIME
                ? "the maximum time for " + spelling + " is " + TimeWithUnit.of(max - max % DAY_MILLIS)
                : "the maximum value for " + spelling + " is " + max;
    }

    /**
     * Returns a hint for an invalid value.
     *
     * @param allowed describes the valid values
     */
    static String forInvalidValue(CommandLine.Given given, String allowed) {
        return withFlockHabit(given.spelling() + " must be " + allowed, given.spelling());
    }

    /** Appends a hint if the user may have meant the flock option with the same letter. */
    private static String withFlockHabit(String message, String spelling) {
        return switch (spelling) {
            case "-n" -> message + "; " + NO_WAIT;
            case "-s" -> message + "; " + SHARED;
            case "-e" -> message + "; " + EXCLUSIVE;
            default -> message;
        };
    }

    /**
     * Returns the warning for a time without a unit. flom reads such a time as milliseconds, but people often mean
     * seconds.
     */
    static String forBareTime(String spelling, long millis) {
        return "flom: warning: a number without a unit means milliseconds, so " + spelling + " is " + millis
                + "ms. Use " + millis + "s for seconds, or " + millis + "ms to silence this warning";
    }
}
