package io.flomd.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Starts child processes with default signal handling. A build that runs in the background or under {@code nohup}
 * ignores SIGINT or SIGHUP, and its children would otherwise ignore them too.
 */
public final class DefaultSignals {

    /**
     * The {@code env} command. If this system supports the option that restores default signal handling, the option is
     * included.
     */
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
