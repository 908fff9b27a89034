package io.flomd.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * A build that runs in the background or under {@code nohup} ignores SIGINT or SIGHUP, and its children inherit that.
 */
public final class DefaultSignals {

    /** The {@code env} command, with the option that restores all signals if this system has it. */
    public static final List<String> ENV = env();

    private DefaultSignals() {}

    private static List<String> env() {
        try {
            Process probe = new ProcessBuilder("env", "--default-signal", "true").start();
            return probe.onExit().join().exitValue() == 0 ? List.of("env", "--default-signal") : List.of("env");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
