package io.flomd.cli.process;

import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An idle shell in the process group of flom, whose exit status tells whether that group was told to stop.
 *
 * <p>A JVM runs its signal handlers on new threads, so a command that has received the same signal can exit before they
 * run. The launcher script needs no witness, because it reports signals and the command's end in their order.
 */
record GroupWitness(Process shell) {
    private static final int LIMIT_SECONDS = 5;

    /** Returns null if the system has no shell, or no room for another process. */
    static @Nullable GroupWitness start(Collection<Integer> ignored) {
        StringBuilder script = new StringBuilder("trap '' QUIT");
        ignored.forEach(signal -> script.append(' ').append(signal));
        try {
            return new GroupWitness(new ProcessBuilder("/bin/sh", "-c", script + "; read -r line").start());
        } catch (IOException | OutOfMemoryError unavailable) {
            return null;
        }
    }

    /** Ends the shell, and returns the signal that has killed it before. */
    Interruption end() throws InterruptedException {
        try {
            shell.getOutputStream().close();
        } catch (IOException killed) {
            // The exit status tells the signal.
        }
        int status = shell.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS) ? shell.exitValue() : 0;
        return Interruption.SIGNALS.stream()
                .map(Interruption::by)
                .filter(signal -> signal.statusOfJob(0) == status)
                .findAny()
                .orElse(Interruption.NONE);
    }
}
