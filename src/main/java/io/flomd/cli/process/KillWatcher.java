package io.flomd.cli.process;

import io.flomd.cli.terminal.Termination;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Terminates the command if this JVM is killed, for example with SIGKILL or by the OOM killer.
 *
 * <p>The watcher is a shell in its own session that reads from a pipe to this process. If the pipe closes before a line
 * arrives, the shell executes {@link LostCommand}. It first waits for the guard of the launcher script, which does the
 * same unless it was killed too.
 *
 * <p>The watcher's command line contains neither "flom" nor "java", so it survives {@code pkill -f} with either word.
 *
 * @param shell null if the shell has started, but the process limit left no room for the JDK's thread that reaps it
 * @param mark the command's mark, which is one of the shell's arguments
 */
public record KillWatcher(@Nullable Process shell, String mark) {
    private static final String SETSID = "/usr/bin/setsid";
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM USR1 USR2 ALRM PIPE
            read -r line && exit
            read -r since idle </proc/uptime
            while [ -e "/proc/$GUARD/fd/0" ] && sleep 0.1; do :; done
            exec "$RUNTIME" -XX:TieredStopAtLevel=1 "$OPTION=$since" "$PROGRAM" "$@"
            """;

    /**
     * Starts a watcher. Returns null if the command has already exited, or the system has no {@code /proc} or no shell.
     *
     * @param mark the value that marks the environment of the command's processes
     * @param guard the process id of the launcher script's guard, or 0 if there is none
     */
    public static @Nullable KillWatcher start(long command, String mark, Termination termination, long guard) {
        String startTime = ProcessTree.startTime(command);
        if (startTime == null) {
            return null;
        }
        List<String> words = new ArrayList<>();
        if (new File(SETSID).canExecute()) {
            words.add(SETSID);
        }
        words.addAll(List.of("/bin/sh", "-c", SCRIPT, "lock-watcher"));
        words.addAll(List.of(Long.toString(command), startTime, mark));
        words.add(termination.encode());
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(new File("/"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        // Remove the mark, so that an outer flom does not mistake the watcher for one of its command's processes.
        builder.environment().remove(ProcessTree.MARK_VARIABLE);
        builder.environment().put("GUARD", Long.toString(guard));
        builder.environment().put("OPTION", "-D" + LostCommand.SINCE_PROPERTY);
        builder.environment().put("RUNTIME", System.getProperty("java.home") + "/bin/java");
        if (OwnRuntime.isInUse()) {
            builder.environment().remove("CLASSPATH");
            builder.environment().put("PROGRAM", OwnRuntime.mainArgument(LostCommand.class));
        } else {
            Path jar = Path.of(System.getProperty("java.class.path"));
            builder.environment().put("CLASSPATH", jar.toAbsolutePath().toString());
            builder.environment().put("PROGRAM", LostCommand.class.getName());
        }
        try {
            return new KillWatcher(builder.start(), mark);
        } catch (IOException noShell) {
            return null;
        } catch (OutOfMemoryError noReaperThread) {
            return new KillWatcher(null, mark);
        }
    }

    /** Stops the watcher and waits for its exit, because nobody might reap an orphan in a container. */
    public void close() throws InterruptedException {
        if (shell == null) {
            ProcessHandle.current().children().filter(this::isShell).forEach(ProcessHandle::destroyForcibly);
            return;
        }
        try (OutputStream pipe = shell.getOutputStream()) {
            pipe.write('\n');
        } catch (IOException killed) {
            // The watcher was killed, so there is nothing to stop.
        }
        shell.waitFor(1, TimeUnit.SECONDS);
    }

    private boolean isShell(ProcessHandle child) {
        return child.info().commandLine().orElse("").contains(mark);
    }
}
