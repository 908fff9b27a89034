package io.flomd.cli.options;

import io.flomd.cli.options.Option.Argument;
import io.flomd.cli.options.Option.Syntax;
import io.flomd.cli.terminal.CInteger;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.text.EscapedText;
import io.flomd.text.TimeWithUnit;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The command line, split into options and the command to run.
 *
 * <p>The command begins after {@code --} or at the first word that is not an option. An option's value is either
 * attached ({@code -p3115}, {@code --unicast-port=3115}) or the next word, even if that word begins with a dash.
 */
public final class CommandLine {
    /** The longest time that any server accepts: one year. */
    public static final long MAX_LONG_TIME_MILLIS = 365L * 24 * 3_600_000;

    /**
     * One occurrence of an option.
     *
     * @param spelling the option as the user wrote it, such as {@code -r}
     * @param value null for a flag or an omitted value
     */
    record Given(Option option, String spelling, @Nullable String value) {}

    private final String[] args;
    private final List<Given> given = new ArrayList<>();
    private int next;

    private CommandLine(String[] args) {
        this.args = args;
    }

    /**
     * Parses the arguments.
     *
     * @throws CommandFailure if an option is unknown, lacks its value, or has an invalid number
     */
    public static CommandLine parse(String... args) throws CommandFailure {
        CommandLine line = new CommandLine(args);
        line.parseOptions();
        return line;
    }

    private void parseOptions() throws CommandFailure {
        while (next < args.length && args[next].length() > 1 && args[next].charAt(0) == '-') {
            String word = args[next++];
            if (word.equals("--")) {
                return;
            }
            if (word.startsWith("--")) {
                parseLong(word);
            } else {
                parseShort(word);
            }
        }
        if (next < args.length && !args[next].isEmpty() && isTypographicDash(args[next].charAt(0))) {
            throw failure(
                    "Unknown option " + args[next] + "; it starts with a typographic dash, so retype it with '-'");
        }
    }

    /** Whether the character is a dash that word processors substitute for a hyphen. */
    private static boolean isTypographicDash(char character) {
        return character != '-' && Character.getType(character) == Character.DASH_PUNCTUATION;
    }

    private void parseLong(String word) throws CommandFailure {
        int equals = word.indexOf('=');
        String spelling = equals < 0 ? word : word.substring(0, equals);
        Option option = Options.named(spelling.substring(2));
        if (option == null) {
            throw failure("Unknown option " + word).because(OptionHints.forUnknown(spelling));
        }
        if (!(option instanceof Option.Flag)) {
            add(option, spelling, equals < 0 ? nextWord(option, spelling) : word.substring(equals + 1));
        } else if (equals < 0
                || option.isInOriginal
                || List.of("yes", "true", "1").contains(word.substring(equals + 1))) {
            // FLoM ignores the value of a flag, as in --version=1.
            add(option, spelling, null);
        } else {
            throw failure(spelling + " takes no value; use it alone or omit it");
        }
    }

    private void parseShort(String word) throws CommandFailure {
        if (word.length() > 2 && Options.named(word.substring(1).split("=", 2)[0]) != null) {
            // Reject a long option with one dash. Otherwise -lease would be read as "-l ease", and -show as "-s how".
            throw failure("Unknown option " + word).because(OptionHints.forSingleDash(word));
        }
        for (int i = 1; i < word.length(); i++) {
            Option option = Options.withLetter(word.charAt(i));
            String spelling = "-" + word.charAt(i);
            if (option == null) {
                throw failure("Unknown option " + word).because(OptionHints.forUnknown(spelling));
            }
            if (option instanceof Option.Flag) {
                add(option, spelling, null);
                continue;
            }
            // Reject the form -x=VALUE, unless the option takes a path, because a path may begin with an equals sign.
            if (word.startsWith("=", i + 1) && option.argument != Argument.FILE && option.argument != Argument.DIR) {
                throw failure(spelling + " takes its value without an equals sign: " + spelling + " "
                        + word.substring(i + 2));
            }
            add(option, spelling, i + 1 < word.length() ? word.substring(i + 1) : nextWord(option, spelling));
            return;
        }
    }

    private @Nullable String nextWord(Option option, String spelling) throws CommandFailure {
        String word = next < args.length ? args[next] : null;
        if (option.syntax == Syntax.OPTIONAL_ATTACHED) {
            if (word != null && millis(word) != null) {
                throw failure("The time for " + spelling + " must follow an equals sign: " + spelling + "=" + word);
            }
            return null;
        }
        if (option.syntax == Syntax.OPTIONAL && (word == null || word.startsWith("-"))) {
            return null;
        }
        if (word == null || (takesAnyText(option) && isOption(word))) {
            throw failure("Missing argument for " + spelling).because(OptionHints.forMissingValue(option, spelling));
        }
        next++;
        return word;
    }

    /**
     * Whether the option accepts any text. If its value is missing, such an option would silently consume the next
     * option.
     */
    private static boolean takesAnyText(Option option) {
        return option == Options.SOCKET_NAME
                || option == Options.REASON
                || option == Options.GROUP
                || option == Options.RELEASE;
    }

    private static boolean isOption(String word) {
        if (word.startsWith("--")) {
            return word.length() == 2 || Options.named(word.substring(2).split("=", 2)[0]) != null;
        }
        return word.length() == 2 && word.charAt(0) == '-' && Options.withLetter(word.charAt(1)) != null;
    }

    private void add(Option option, String spelling, @Nullable String value) throws CommandFailure {
        if (value != null && (option instanceof Option.Int || option instanceof Option.LongTime)) {
            checkNumber(option, spelling, value);
        }
        given.add(new Given(option, spelling, value));
    }

    private static void checkNumber(Option option, String spelling, String value) throws CommandFailure {
        boolean isTime = option.argument == Argument.TIME;
        Long number = isTime ? millis(value) : CInteger.parse(value);
        if (number == null) {
            throw failure("Cannot parse integer value '" + value + "' for " + spelling)
                    .because(OptionHints.forNonNumber(option, spelling, value));
        }
        long max = option instanceof Option.LongTime ? MAX_LONG_TIME_MILLIS : Integer.MAX_VALUE;
        if (number < Integer.MIN_VALUE || number > max) {
            throw failure("Integer value '" + value + "' for " + spelling + " out of range")
                    .because(OptionHints.forLargeNumber(option, spelling, max));
        }
    }

    private static CommandFailure failure(String reason) {
        // Escape the text, because a carriage return from a Windows file would make the terminal overwrite the message.
        return CommandFailure.error("option parsing failed: " + EscapedText.of(reason));
    }

    /**
     * Parses a number of milliseconds in C notation, or a time with a {@linkplain TimeWithUnit unit}. Returns null if
     * the word is neither.
     */
    public static @Nullable Long millis(String word) {
        Long bare = CInteger.parse(word);
        if (bare != null) {
            return bare;
        }
        BigDecimal millis = TimeWithUnit.millis(word);
        return millis == null
                ? null
                : millis.min(BigDecimal.valueOf(Long.MAX_VALUE)).longValue();
    }

    /** Returns all options in the order in which they were given. */
    List<Given> given() {
        return given;
    }

    /** Returns the last occurrence of the option, which is the one that counts; null if there is none. */
    @Nullable
    Given last(Option option) {
        for (int i = given.size() - 1; i >= 0; i--) {
            if (given.get(i).option == option) {
                return given.get(i);
            }
        }
        return null;
    }

    public boolean has(Option option) {
        return last(option) != null;
    }

    /** Returns the option's last value as the user wrote it, or null if there is none. */
    public @Nullable String text(Option option) {
        Given last = last(option);
        return last == null ? null : last.value;
    }

    /** Returns the values of all occurrences of the option, as the user wrote them. */
    List<String> texts(Option option) {
        List<String> values = new ArrayList<>();
        for (Given one : given) {
            if (one.option == option && one.value != null) {
                values.add(one.value);
            }
        }
        return values;
    }

    /** Returns the option's last value as a number, in milliseconds if it is a time, or null if there is none. */
    public @Nullable Integer number(Option.Int option) {
        String text = text(option);
        Long number = text == null ? null : millis(text);
        return number == null ? null : number.intValue();
    }

    /** Returns the option's last value in milliseconds, or null if there is none. */
    public @Nullable Long millis(Option.LongTime option) {
        String text = text(option);
        return text == null ? null : millis(text);
    }

    /** Returns the command to run and its arguments. */
    public List<String> words() {
        return List.of(args).subList(next, args.length);
    }
}
