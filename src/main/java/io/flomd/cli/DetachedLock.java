package io.flomd.cli;

import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.resource.EscapedText;
import java.time.Duration;
import java.util.regex.Pattern;

/** A lock that {@code flom --take} acquires and {@code flom --release-key=KEY} releases. */
final class DetachedLock {
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9_-]{22,64}");

    private DetachedLock() {}

    /**
     * Closes the client but keeps its locks.
     *
     * @return the lock's key, followed by a blank and each element
     */
    static String leave(FlomClient client, HeldLock lock, int millis) {
        StringBuilder line = new StringBuilder(client.leave(Duration.ofMillis(millis)));
        for (String element : lock.elements()) {
            line.append(' ').append(EscapedText.of(element));
        }
        return line.toString();
    }

    /** @param value output of {@code --take}, an equals sign, and a time from now */
    static int extend(FlomClient client, String value, Output output) throws CommandFailure {
        int equals = value.lastIndexOf('=');
        Integer millis = equals < 0 ? null : CommandOptions.time(value.substring(equals + 1));
        if (millis == null || millis < 1) {
            throw CommandFailure.error("flom: --extend: '" + EscapedText.of(value)
                    + "' is an invalid value; allowed is what --take has printed, and a time, as KEY=2h");
        }
        return status(client.extend(key("--extend", value.substring(0, equals)), Duration.ofMillis(millis)), output);
    }

    /** @param line output of {@code --take} */
    static int release(FlomClient client, String line, Output output) throws CommandFailure {
        return status(client.release(key("--release-key", line)), output);
    }

    /** @param source the option or variable that has the line */
    static String key(String source, String line) throws CommandFailure {
        String key = line.strip().split(" ", 2)[0];
        if (!KEY.matcher(key).matches()) {
            throw CommandFailure.error("flom: " + source + ": '" + EscapedText.of(line)
                    + "' is an invalid value; allowed is what --take has printed");
        }
        return key;
    }

    private static int status(boolean isThere, Output output) {
        if (isThere) {
            return ExitStatus.OK;
        }
        output.err("flom: the lock is not there any more: its time was over, or it was released or taken away");
        return ExitStatus.NOT_THERE;
    }
}
