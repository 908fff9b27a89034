package io.flomd.cli;

import io.flomd.cli.options.CommandLine;
import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.options.OptionValues;
import io.flomd.cli.options.ReservationKey;
import io.flomd.cli.service.ServerSearch;
import io.flomd.cli.terminal.CommandContext;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.ExitStatus;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.text.EscapedText;
import java.time.Duration;

/**
 * A lock that outlives the flom process: {@code --take} acquires it, {@code --extend} changes its expiry, and
 * {@code --release-key} releases it.
 */
record DetachedLock(FlomClient client, CommandSettings settings, CommandContext context) {

    /**
     * Closes the client but keeps its locks.
     *
     * @return the line that {@code --take} prints: the key, followed by any elements, separated by spaces
     */
    static String leave(FlomClient client, HeldLock lock, int millis) {
        StringBuilder line = new StringBuilder(client.leave(Duration.ofMillis(millis)));
        for (String element : lock.elements()) {
            line.append(' ').append(EscapedText.of(element));
        }
        return line.toString();
    }

    /**
     * Runs {@code --extend} and returns the exit status.
     *
     * @param value {@code KEY=TIME}, where the key is the output of {@code --take}
     */
    int extend(String value) throws CommandFailure, InterruptedException {
        int equals = value.lastIndexOf('=');
        String time = value.substring(equals + 1);
        Long millis = equals < 0 ? null : CommandLine.millis(time);
        if (millis == null || millis < 1 || millis > CommandLine.MAX_LONG_TIME_MILLIS) {
            throw CommandFailure.error("flom: --extend: '" + EscapedText.of(value)
                    + "' is an invalid value; expected the key that --take printed and a time, such as KEY=2h");
        }
        String key = key("--extend", value.substring(0, equals));
        OptionValues.checkUnit("--extend", time, context.output());
        return change(key, Duration.ofMillis(millis));
    }

    /**
     * Runs {@code --release-key} and returns the exit status.
     *
     * @param line the output of {@code --take}
     */
    int release(String line) throws CommandFailure, InterruptedException {
        String key = key("--release-key", line);
        return change(key, Duration.ZERO);
    }

    /** Sets the remaining time of the lock. It waits for a server for as long as {@code --take} does. */
    private int change(String key, Duration time) throws CommandFailure, InterruptedException {
        ServerSearch search = new ServerSearch(client, settings, context, null);
        try {
            return status(search.remaining().changeLease(client, key, time));
        } catch (FlomException e) {
            throw new RequestFailures(settings).noServer(e);
        }
    }

    /**
     * Extracts and validates the key from the output of {@code --take}.
     *
     * @param source the option or variable that supplied the line, for error messages
     */
    static String key(String source, String line) throws CommandFailure {
        if (!ReservationKey.isKey(line)) {
            throw CommandFailure.error("flom: " + source + ": '" + EscapedText.of(line)
                    + "' is an invalid value; expected the key that --take printed");
        }
        return ReservationKey.firstWord(line);
    }

    private int status(boolean isThere) {
        if (isThere) {
            return ExitStatus.OK;
        }
        context.output().err("flom: the lock is no longer held: it expired, or was released or revoked");
        return ExitStatus.LOCK_GONE;
    }
}
