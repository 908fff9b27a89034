package io.flomd.cli;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Terminates the command if this JVM is killed, for example with SIGKILL or by the OOM killer.
 *
 * <p>The watcher is a shell in its own session that reads from a pipe to this process. If the pipe closes before a line
 * arrives, the shell executes {@link LostCommand}.
 */
record KillWatcher(OutputStream pipe) {
    private static final String SETSID = "/usr/bin/setsid";
    private static final String SCRIPT = "trap '' HUP INT QUIT TERM USR1 USR2 ALRM PIPE; read -r line || exec \"$@\"";

    /**
     * Starts a watcher. Returns null if the command has already exited, or the system has no {@code /proc} or no shell.
     *
     * @param mark the value that marks the environment of the command's processes
     */
    static @Nullable KillWatcher start(long command, String mark, Termination termination) {
        String startTime = ProcessTree.startTime(command);
        if (startTime == null) {
            return null;
        }
        List<String> words = new ArrayList<>();
        if (new File(SETSID).canExecute()) {
            words.add(SETSID);
        }
        words.addAll(List.of("/bin/sh", "-c", SCRIPT, "flom-watcher"));
        words.addAll(List.of(System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1", "-cp"));
        words.add(
                Path.of(System.getProperty("java.class.path")).toAbsolutePath().toString());
        words.addAll(List.of(LostCommand.class.getName(), Long.toString(command), startTime, mark));
        words.add(termination.encode());
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(new File("/"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        // Remove the mark, so that an outer flom does not mistake the watcher for one of its command's processes.
        builder.environment().remove(ProcessTree.MARK_VARIABLE);
        try {
            return new KillWatcher(builder.start().getOutputStream());
        } catch (IOException noShell) {
            return null;
        }
    }

    void close() {
        try (pipe) {
            pipe.write('\n');
        } catch (IOException killed) {
            // The watcher was killed, so there is nothing to stop.
        }
    }
}
