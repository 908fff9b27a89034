package io.flomd.cli.process;

import io.flomd.cli.terminal.Termination;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A small program that terminates a command after the flom process that held its lock was killed. The program is
 * started by a shell that has outlived the flom process.
 *
 * <p>The server counts the time to stop from the death of flom, and a busy host can take seconds to start this JVM. The
 * shell therefore passes the first field of {@code /proc/uptime} at that death in {@value #SINCE_PROPERTY}.
 */
public final class LostCommand {
    static final String SINCE_PROPERTY = "flom.since";

    /** This much of the start is not taken from the command's time. The rest of the server's margin is for KILL. */
    private static final long START_ALLOWANCE_MILLIS = 500;

    private LostCommand() {}

    /**
     * Terminates the command, and returns when all its processes have exited or cannot be killed.
     *
     * @param args the command's process id, its start time, the mark in the environment of its processes, and the
     *     {@linkplain Termination#encode encoded termination settings}
     */
    public static void main(String[] args) {
        Termination termination = Termination.decode(args[3]);
        ProcessTree tree = new ProcessTree(args[2], termination);
        tree.killWithin(Duration.ofMillis(termination.killAfterMillis() + START_ALLOWANCE_MILLIS - millisSinceLoss()));
        long number = Long.parseLong(args[0]);
        Optional<ProcessHandle> command = ProcessHandle.of(number);
        // Compare start times, because the process id may have been reused.
        if (command.isPresent() && args[1].equals(ProcessTree.startTime(number))) {
            tree.add(command.get());
        }
        tree.terminate();
    }

    /** Returns 0 if the time is unknown, as in a service whose {@code /proc} shows only processes. */
    private static long millisSinceLoss() {
        try {
            String now = Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0];
            return (long)
                    (1_000 * (Double.parseDouble(now) - Double.parseDouble(System.getProperty(SINCE_PROPERTY, ""))));
        } catch (IOException | NumberFormatException unknown) {
            return 0;
        }
    }
}
