package io.flomd.docs;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parsed HTML comment above a code block or table, which says how the block is tested.
 *
 * <table>
 * <caption>The forms of the comment</caption>
 * <tr><td>{@code run}</td><td>run in the shell of its page</td></tr>
 * <tr><td>{@code run with curl, jq}</td><td>the same, where these programs are installed</td></tr>
 * <tr><td>{@code run … in the background until TEXT}</td><td>run in the background; the next block waits until it prints TEXT</td></tr>
 * <tr><td>{@code run …: right column}, {@code both columns}</td><td>the commands of a table</td></tr>
 * <tr><td>{@code run: jobs}, {@code jobs in the right column}</td><td>a job definition such as a crontab, or a table of them; see {@link JobFile}</td></tr>
 * <tr><td>{@code output}</td><td>the expected output of the previous block; {@code …} matches any text within a line</td></tr>
 * <tr><td>{@code file NAME}</td><td>an excerpt of that project file, or else a file to create in the working directory</td></tr>
 * <tr><td>{@code compiled}</td><td>Java that compiles</td></tr>
 * <tr><td>{@code not run: REASON}</td><td>not run, because of REASON</td></tr>
 * </table>
 *
 * @param kind the form of the comment
 * @param programs the programs that the block needs in addition to a shell and a JDK
 * @param detail the text to wait for, the file name or the reason; empty if the form has none
 */
record Marker(Kind kind, List<String> programs, String detail) {
    enum Kind {
        RUN,
        BACKGROUND,
        RIGHT_COLUMN,
        BOTH_COLUMNS,
        JOBS,
        JOBS_IN_COLUMN,
        OUTPUT,
        FILE,
        COMPILED,
        NOT_RUN
    }

    private static final Pattern RUN = Pattern.compile(
            "run(?: with (?<programs>[\\w-]+(?:, [\\w-]+)*))?(?: in the background until (?<text>\\S.*)|: (?<part>right column|both columns|jobs|jobs in the right column))?");
    private static final Pattern FILE = Pattern.compile("file (?<name>\\S+)");
    private static final Pattern NOT_RUN = Pattern.compile("not run: (?<reason>\\S.*)");

    /** Parses the text of a comment, and returns an empty value if it is not a marker. */
    static Optional<Marker> parse(String comment) {
        Matcher run = RUN.matcher(comment);
        if (run.matches()) {
            List<String> programs = run.group("programs") == null
                    ? List.of()
                    : Arrays.asList(run.group("programs").split(", "));
            if (run.group("text") != null) {
                return Optional.of(new Marker(Kind.BACKGROUND, programs, run.group("text")));
            }
            return Optional.of(new Marker(kind(run.group("part")), programs, ""));
        }
        Matcher file = FILE.matcher(comment);
        if (file.matches()) {
            return Optional.of(new Marker(Kind.FILE, List.of(), file.group("name")));
        }
        Matcher notRun = NOT_RUN.matcher(comment);
        if (notRun.matches()) {
            return Optional.of(new Marker(Kind.NOT_RUN, List.of(), notRun.group("reason")));
        }
        return switch (comment) {
            case "output" -> Optional.of(new Marker(Kind.OUTPUT, List.of(), ""));
            case "compiled" -> Optional.of(new Marker(Kind.COMPILED, List.of(), ""));
            default -> Optional.empty();
        };
    }

    private static Kind kind(@Nullable String part) {
        if (part == null) {
            return Kind.RUN;
        }
        return switch (part) {
            case "right column" -> Kind.RIGHT_COLUMN;
            case "both columns" -> Kind.BOTH_COLUMNS;
            case "jobs" -> Kind.JOBS;
            default -> Kind.JOBS_IN_COLUMN;
        };
    }

    /** Whether this marker applies to a table rather than a fenced block. */
    boolean isOfTable() {
        return kind == Kind.RIGHT_COLUMN || kind == Kind.BOTH_COLUMNS || kind == Kind.JOBS_IN_COLUMN;
    }

    /** Whether the block contains commands that the tests run. */
    boolean isRun() {
        return kind == Kind.RUN || kind == Kind.BACKGROUND || kind == Kind.JOBS || isOfTable();
    }
}
