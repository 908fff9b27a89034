package io.flomd.cli.process;

import io.flomd.cli.terminal.SignalTable;
import java.util.List;

/**
 * The signal that told a running command to stop.
 *
 * @param signal its number, or 0 if there was none
 */
public record Interruption(int signal) {
    public static final Interruption NONE = new Interruption(0);

    /** QUIT is not among them, because Java programs take it as a request for a thread dump. */
    static final List<String> SIGNALS = List.of("HUP", "INT", "TERM");

    private static final int SIGNALLED = 128;

    /** Returns {@link #NONE} unless the signal of this name, without {@code SIG}, asks a command to stop. */
    public static Interruption by(String name) {
        return SIGNALS.contains(name) ? new Interruption(SignalTable.number("SIG" + name)) : NONE;
    }

    /** Returns the status of a scheduled job. Many programs exit with 0 when they stop in the middle of their work. */
    public int statusOfJob(int exitStatus) {
        return exitStatus == 0 && signal != 0 ? SIGNALLED + signal : exitStatus;
    }
}
