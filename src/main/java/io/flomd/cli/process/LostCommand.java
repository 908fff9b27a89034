package io.flomd.cli.process;

import io.flomd.cli.terminal.Termination;
import java.util.Optional;

/**
 * A small program that terminates a command after the flom process that held its lock was killed. The program is
 * started by a shell that has outlived the flom process.
 */
public final class LostCommand {
    private LostCommand() {}

    /**
     * Terminates the command, and returns when all its processes have exited or cannot be killed.
     *
     * @param args the command's process id, its start time, the mark in the environment of its processes, and the
     *     {@linkplain Termination#encode encoded termination settings}
     */
    public static void main(String[] args) {
        ProcessTree tree = new ProcessTree(args[2], Termination.decode(args[3]));
        long number = Long.parseLong(args[0]);
        Optional<ProcessHandle> command = ProcessHandle.of(number);
        // Compare start times, because the process id may have been reused.
        if (command.isPresent() && args[1].equals(ProcessTree.startTime(number))) {
            tree.add(command.get());
        }
        tree.terminate();
    }
}
