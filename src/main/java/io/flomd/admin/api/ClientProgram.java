package io.flomd.admin.api;

import io.flomd.table.model.SessionInfo;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a client's process description, which has the form {@code anna@web1 backup.sh[4711]}. The client
 * supplies this text, and it is not verified.
 *
 * @param host null if the client names none
 * @param pid null if the text was truncated before the process id
 */
record ClientProgram(
        String user,
        @Nullable String host,
        String command,
        @Nullable Long pid) {
    private static final Pattern FORM =
            // A user name may contain an @ but a host name may not, so the last @ separates the two.
            Pattern.compile("(?:([^ ]+)@([^ @]*)|([^ @]+)) ([^ ]+?)(?:\\[([0-9]{1,18})])?");

    /**
     * Splits a process description into its parts. Returns null if the text does not have the expected form, for
     * example because it is the name of a lease.
     */
    static @Nullable ClientProgram of(@Nullable String process) {
        Matcher parts = FORM.matcher(process == null ? "" : process);
        if (process == null || !parts.matches()) {
            return null;
        }
        String user = parts.group(1) == null ? parts.group(3) : parts.group(1);
        String host = parts.group(2);
        String pid = parts.group(5);
        boolean isCut = process.length() >= SessionInfo.MAX_PROCESS_LENGTH;
        return pid == null && !isCut
                ? null
                : new ClientProgram(
                        user,
                        host == null || host.isEmpty() ? null : host,
                        parts.group(4),
                        pid == null ? null : Long.valueOf(pid));
    }
}
