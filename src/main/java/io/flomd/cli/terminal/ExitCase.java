package io.flomd.cli.terminal;

import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An outcome whose exit status the user can override with {@code --status}. */
public enum ExitCase {
    BUSY(ExitStatus.RESOURCE_BUSY),
    /** No server answered, and the command did not run. */
    NO_SERVER(ExitStatus.GENERIC_ERROR),
    /** The command was terminated because its lock was lost. */
    LOST(ExitStatus.GENERIC_ERROR),
    REPLACED(ExitStatus.REPLACED),
    FAILED(ExitStatus.JOB_FAILED),
    PAUSED(ExitStatus.JOB_PAUSED),
    /** {@code --show NAME}: a client has the lock. */
    HELD(ExitStatus.OK),
    /** {@code --show NAME}: the lock has no holder, but is still blocked by {@code --keep}. */
    KEPT(ExitStatus.OK),
    FREE(ExitStatus.OK);

    private final int usual;

    ExitCase(int usual) {
        this.usual = usual;
    }

    public int status(Map<ExitCase, Integer> chosen) {
        return chosen.getOrDefault(this, usual);
    }

    /**
     * Parses a list such as {@code busy=0,no-server=75} into the map.
     *
     * @return the first invalid entry, or null if all are valid
     */
    public static @Nullable String read(String list, Map<ExitCase, Integer> chosen) {
        for (String part : list.split(",", -1)) {
            int equals = part.indexOf('=');
            ExitCase found = equals < 0 ? null : of(part.substring(0, equals));
            Long status = equals < 0 ? null : CInteger.parse(part.substring(equals + 1));
            if (found == null || status == null || status < 0 || status > ExitStatus.MAX) {
                return part;
            }
            chosen.put(found, status.intValue());
        }
        return null;
    }

    private static @Nullable ExitCase of(String word) {
        for (ExitCase one : values()) {
            if (one.word().equals(word)) {
                return one;
            }
        }
        return null;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
