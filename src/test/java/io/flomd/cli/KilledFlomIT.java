package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.cli.process.LostCommand;
import io.flomd.cli.process.ProcessTree;
import io.flomd.cli.terminal.Termination;
import io.flomd.server.TestServer;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kills flom while its command runs, as {@code kill -9} or the OOM killer would. */
@Tag("slow")
class KilledFlomIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    private final List<ProcessHandle> started = new ArrayList<>();
    private TestServer server;

    @BeforeAll
    static void requireProc() {
        SystemRequirements.requireProc();
    }

    @BeforeEach
    void startServer() {
        server = new TestServer();
    }

    @AfterEach
    void stop() {
        started.forEach(ProcessHandle::destroyForcibly);
        server.close();
    }

    private FlomProcess flom(String... words) throws IOException {
        return FlomProcess.start(
                dir,
                Stream.concat(
                                Stream.of(
                                        "-a",
                                        "127.0.0.1",
                                        "-p",
                                        Integer.toString(server.address().getPort()),
                                        "-d",
                                        "0"),
                                Stream.of(words))
                        .toArray(String[]::new));
    }

    private long awaitPid(String file) throws IOException {
        Path path = dir.resolve(file);
        await().atMost(LIMIT)
                .until(() -> Files.exists(path) && Files.readString(path).endsWith("\n"));
        long pid = Long.parseLong(Files.readString(path).strip());
        ProcessHandle.of(pid).ifPresent(started::add);
        return pid;
    }

    private static boolean isRunning(long pid) {
        return ProcessHandle.of(pid).map(ProcessTree::isRunning).orElse(false);
    }

    /** Returns the {@link io.flomd.cli.process.KillWatcher} processes of this flom. */
    private static List<ProcessHandle> watchers(Process flom) {
        return flom.descendants()
                .filter(process -> process.info().arguments().stream()
                        .anyMatch(words -> List.of(words).contains("lock-watcher")))
                .toList();
    }

    private static ProcessHandle awaitWatcher(Process flom) {
        await().atMost(LIMIT).until(() -> watchers(flom).size() == 1);
        return watchers(flom).get(0);
    }

    /** Returns the JVM that the launcher script has started. */
    private static ProcessHandle jvm(Process script) {
        return script.children()
                .filter(process -> process.info().arguments().stream()
                        .flatMap(Stream::of)
                        .anyMatch(word -> word.startsWith("-Dflom.launcher=")))
                .findFirst()
                .orElseThrow();
    }

    /** Returns shell code that ignores TERM, writes its process id to the file, and runs forever. */
    private String ignoresTerm(String file) {
        return "trap '' TERM; " + runsAs(file);
    }

    private String runsAs(String file) {
        return "echo $$ > " + dir.resolve(file) + "; while :; do sleep 0.1; done";
    }

    private String script(String name, String... lines) throws IOException {
        return Files.write(dir.resolve(name), List.of(lines)).toString();
    }

    /** Waits until all processes of the test's process tree have started, and returns their ids. */
    private List<Long> awaitFamily() throws IOException {
        return List.of(awaitPid("child"), awaitPid("grandchild"), awaitPid("cleared"), awaitPid("orphan"));
    }

    private void assertTerminated(List<Long> family) {
        await().atMost(LIMIT).until(() -> family.stream().noneMatch(KilledFlomIT::isRunning));
        assertThat(dir.resolve("told")).hasContent("told");
    }

    private String family() throws IOException {
        String cleared = script("cleared.sh", runsAs("cleared"));
        String orphan = script("orphan.sh", ignoresTerm("orphan"));
        String grandchild = script("grandchild.sh", "env -i /bin/sh " + cleared + " &", ignoresTerm("grandchild"));
        return script(
                "child.sh",
                "trap 'echo told > " + dir.resolve("told") + "; exit' TERM",
                "sh " + grandchild + " &",
                // The intermediate shell exits immediately, so the orphan is not a descendant of the command.
                "sh -c 'setsid sh " + orphan + " &'",
                runsAs("child"));
    }

    @Test
    void stopsAllChildProcessesWhenFlomIsKilled() throws Exception {
        try (FlomProcess flom = flom("-r", "foo", "--kill-after=4000ms", "--", "sh", family())) {
            List<Long> family = awaitFamily();
            ProcessHandle watcher = awaitWatcher(flom.process());
            assertThat(family).allMatch(KilledFlomIT::isRunning);
            flom.signal("KILL");
            assertTerminated(family);
            await().atMost(LIMIT).until(() -> !ProcessTree.isRunning(watcher));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void terminatesCommandWhenEitherFlomLauncherScriptOrItsJvmIsKilled(boolean killsTheScript) throws Exception {
        FlomScript flomScript = new FlomScript(dir, server.address().getPort());
        Process flom = flomScript.start("flom -r foo --kill-after=4000ms -- sh " + family());
        List<Long> family = awaitFamily();
        ProcessHandle jvm = jvm(flom);
        if (killsTheScript) {
            flom.destroyForcibly();
            assertTerminated(family);
            await().atMost(LIMIT).until(() -> !ProcessTree.isRunning(jvm));
        } else {
            jvm.destroyForcibly();
            CommandRun run = flomScript.await(flom);
            assertThat(run.exitStatus()).isEqualTo(99);
            // The command's shells may print messages about their children before this line.
            assertThat(run.err()).endsWith("flom: the process that held the lock was killed\n");
            assertTerminated(family);
        }
        await().atMost(LIMIT).until(() -> server.view().resources().isEmpty());
    }

    @Test
    void terminatesCommandWhenEveryProcessNamedFlomOrJavaIsKilled() throws Exception {
        Process flom = new FlomScript(dir, server.address().getPort())
                .start("flom -r foo --kill-after=4000ms -- sh " + family());
        List<Long> family = awaitFamily();
        awaitWatcher(flom);
        List<String> named = Stream.concat(Stream.of(flom.toHandle()), flom.descendants())
                .filter(process -> !family.contains(process.pid()))
                .filter(process -> process.info().commandLine().orElse("").matches("(?s).*(flom|java).*"))
                .map(process -> Long.toString(process.pid()))
                .toList();
        assertThat(named).as("the script, its guard and the JVM").hasSizeGreaterThanOrEqualTo(3);
        // Stop the processes first, so that none of them can react to the death of another.
        new ProcessBuilder("sh", "-c", "kill -STOP $0; kill -KILL $0", String.join(" ", named))
                .start()
                .waitFor();
        assertTerminated(family);
    }

    /**
     * The guard's JVM takes longer to start than the command may stop. If the guard is killed then, the watcher acts.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void countsTheTimeToStopFromTheDeathOfFlom(boolean losesItsGuard) throws Exception {
        Files.createDirectory(dir.resolve("bin"));
        script(
                "bin/java",
                "#!/bin/sh",
                "case $* in *LostCommand*) sleep 11" + (losesItsGuard ? "; kill -KILL $PPID; exit" : "") + " ;; esac",
                "exec '" + System.getProperty("java.home") + "/bin/java' \"$@\"");
        assertThat(dir.resolve("bin/java").toFile().setExecutable(true)).isTrue();
        String job = script("job.sh", "trap 'sleep 8; echo > overlap; exit' TERM", runsAs("child"));
        Process flom = new FlomScript(dir, server.address().getPort())
                .start("JAVA_HOME='" + dir + "'", "flom -r foo --kill-after=10s -- sh " + job);
        long child = awaitPid("child");
        awaitWatcher(flom);
        jvm(flom).destroyForcibly();
        await().atMost(LIMIT).until(() -> !isRunning(child));
        assertThat(dir.resolve("overlap")).doesNotExist();
    }

    @Test
    void terminatesCommandWhenFlomIsKilledRightAfterStartingIt() throws Exception {
        FlomScript flomScript = new FlomScript(dir, server.address().getPort());
        // The command first kills the JVM that holds its lock. That JVM is the first child of the flom script.
        String killer = script(
                "killer.sh",
                "read -r holder rest </proc/$PPID/task/$PPID/children",
                "kill -9 $holder",
                runsAs("child"));
        Process flom = flomScript.start("flom -r foo -- sh " + killer);
        long child = awaitPid("child");
        CommandRun run = flomScript.await(flom);
        assertThat(run.exitStatus()).isEqualTo(99);
        assertThat(run.err()).endsWith("flom: the process that held the lock was killed\n");
        assertThat(isRunning(child)).isFalse();
    }

    @Test
    void keepsCommandRunningAfterFlomIsKilledIfConfiguredToContinue() throws Exception {
        String done = "echo yes > " + dir.resolve("done");
        String child = script(
                "child.sh",
                "echo $$ > " + dir.resolve("child"),
                "while ! test -e " + dir.resolve("go") + "; do sleep 0.05; done",
                done);
        try (FlomProcess flom = flom("--on-lost=continue", "--", "sh", child)) {
            long pid = awaitPid("child");
            flom.signal("KILL");
            flom.process().waitFor();
            assertThat(isRunning(pid)).isTrue();
            Files.createFile(dir.resolve("go"));
            await().atMost(LIMIT).until(() -> Files.exists(dir.resolve("done")));
        }
    }

    @Test
    void watchdogProcessExitsWhenFlomFinishesNormally() throws Exception {
        Path go = dir.resolve("go");
        try (FlomProcess flom = flom("--", "sh", "-c", "while ! test -e " + go + "; do sleep 0.05; done; exit 4")) {
            ProcessHandle watcher = awaitWatcher(flom.process());
            Files.createFile(go);
            assertThat(flom.await().exitStatus()).isEqualTo(4);
            await().atMost(LIMIT).until(() -> !ProcessTree.isRunning(watcher));
        }
    }

    @Test
    void doesNotKillUnrelatedProcessWhenPidIsReused() throws Exception {
        Process other = new ProcessBuilder("sleep", "600").start();
        try {
            String startTime = ProcessTree.startTime(other.pid());
            lose(other, startTime + "0");
            assertThat(other.isAlive()).isTrue();
            lose(other, startTime);
            assertThat(other.waitFor()).isEqualTo(128 + 15);
        } finally {
            other.destroyForcibly();
        }
    }

    private static void lose(Process command, String startTime) {
        LostCommand.main(new String[] {
            Long.toString(command.pid()),
            startTime,
            "no such mark",
            new Termination(Termination.KillMode.ALL, 5000).encode()
        });
    }
}
