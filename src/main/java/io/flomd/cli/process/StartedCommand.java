package io.flomd.cli.process;

import java.util.Optional;

/** A running command, started by this process or by the script that started this process. */
public interface StartedCommand {
    /** Returns the command's process. The result is empty if it has exited and its id may have been reused. */
    Optional<ProcessHandle> handle();

    /** Waits for the command to exit and returns its exit status, which is 128+n if signal n killed it. */
    int await() throws InterruptedException;

    /** Waits at most this long, and returns whether the command has exited. */
    boolean await(long millis) throws InterruptedException;
}
