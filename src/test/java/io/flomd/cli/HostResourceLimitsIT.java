package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.ProcessTrees;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the {@code flom} script on a read-only file system, and with the process limit exhausted. */
@Tag("system")
@Tag("together")
class HostResourceLimitsIT extends FlomScriptFixture {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /**
     * Each test uses a new user id, because the processes of the previous test count against the limit until they are
     * reaped.
     */
    private static final AtomicInteger NEXT_USER = new AtomicInteger(54_321);

    @BeforeEach
    void requirePrograms() {
        SystemRequirements.requireNamespaces("unshare", "bash", "prlimit", "setpriv", "python3");
    }

    private String flom(String words) {
        return " -a 127.0.0.1 -p " + script.port() + " -d 0 " + words;
    }

    /**
     * Containers often have a read-only file system. That could break the script, because Bash before 5.1 writes
     * here-documents to temporary files.
     */
    @Test
    void runsWithOldBashOnReadOnlyFileSystem() throws Exception {
        String readOnly = "for folder in / /tmp; do mount -o remount,bind,ro $folder 2>/dev/null; done; cd /";
        assertThat(script.run("exec unshare --mount sh -c '" + readOnly + "; exec env BASH_COMPAT=50 bash --posix "
                        + FlomScript.PATH + flom("-- echo ran'")))
                .isEqualTo(new CommandRun(0, "ran\n", ""));
    }

    private Process startWithProcessLimit(int limit, String command) throws IOException {
        return script.start(
                "cp '" + FlomScript.PATH + "' \"$FLOM_JAR\" .",
                "chmod a+rwX . *",
                "export FLOM_JAR=$PWD/flom.jar HOME=$PWD",
                "exec prlimit --nproc=" + limit + " setpriv --reuid " + NEXT_USER.getAndIncrement()
                        + " --clear-groups ./flom" + flom("-- " + command));
    }

    /** Starts flom with a command that keeps forking, and waits until the user's process limit is reached. */
    private Process startAllProcesses() throws IOException {
        Files.writeString(dir.resolve("fill.py"), """
                import os, time
                while not os.path.exists("go"):
                    time.sleep(0.01)
                try:
                    while os.fork():
                        pass
                except OSError:
                    open("full", "w").close()
                time.sleep(600)
                """);
        Process flom = startWithProcessLimit(60, "python3 fill.py");
        // The script starts three processes: the JVM, the command, and a guard that terminates the command if the JVM
        // is killed.
        await().atMost(LIMIT).until(() -> flom.children().count() == 3);
        Files.createFile(dir.resolve("go"));
        await().atMost(LIMIT).until(() -> Files.exists(dir.resolve("full")));
        return flom;
    }

    private void assertThatItEnds(Process flom, int status) throws Exception {
        try {
            CommandRun run = script.await(flom);
            assertThat(run.exitStatus()).as(run::toString).isEqualTo(status);
        } finally {
            ProcessTrees.kill(flom);
        }
    }

    @Test
    void forwardsSignalWhenProcessLimitIsReached() throws Exception {
        Process flom = startAllProcesses();
        flom.destroy();
        assertThatItEnds(flom, 128 + 15);
    }

    /** The last thread that flom starts is the one with which the JDK reaps the watcher process. */
    @Test
    void completesCommandWhenProcessLimitLeavesNoRoomForLastThread() throws Exception {
        Process sample = startWithProcessLimit(60, "sleep 600");
        int needed = await().atMost(LIMIT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> threadNames(sample), names -> names.contains("process reaper"))
                .size();
        sample.destroy();
        assertThatItEnds(sample, 128 + 15);

        assertThatItEnds(startWithProcessLimit(needed - 1, "sleep 2"), 0);
    }

    private static List<String> threadNames(Process root) throws IOException {
        List<String> names = new ArrayList<>();
        for (ProcessHandle process :
                Stream.concat(Stream.of(root.toHandle()), root.descendants()).toList()) {
            try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
                for (Path thread : threads.toList()) {
                    names.add(Files.readString(thread.resolve("comm")).strip());
                }
            }
        }
        return names;
    }

    @Test
    void terminatesCommandWhenLockIsLost() throws Exception {
        Process flom = startAllProcesses();
        server.close();
        assertThatItEnds(flom, 99);
    }
}
