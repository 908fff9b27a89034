package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.cli.process.ProcessTree;
import io.flomd.network.PackagedService;
import io.flomd.testing.FreePorts;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the servers that flom starts itself when none is reachable. */
@Tag("slow")
class ServerStarterIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    private String port;
    private List<String> variables;

    @BeforeEach
    void choosePort() {
        port = Integer.toString(FreePorts.one());
        variables = List.of(
                // Use the extracted jar, which starts faster.
                "FLOMD_JAR=" + PackagedService.jar(),
                // This variable is meant for another Spring application, and the server must not inherit it.
                "MANAGEMENT_SERVER_PORT=" + port);
    }

    @AfterEach
    void killServers() {
        servers().forEach(ProcessHandle::destroyForcibly);
    }

    private List<ProcessHandle> servers() {
        List<String> marks = List.of(
                "--flom.daemon.unicast-port=" + port, "--flom.daemon.socket-name=" + dir.resolve("flom-socket"));
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().arguments().stream()
                        .anyMatch(arguments -> Stream.of(arguments).anyMatch(marks::contains)))
                .filter(ProcessTree::isRunning)
                .toList();
    }

    private FlomProcess flom(String... args) throws IOException {
        List<String> all = new ArrayList<>(List.of("-a", "127.0.0.1", "-p", port));
        all.addAll(List.of(args));
        return FlomProcess.start(dir, variables, all.toArray(new String[0]));
    }

    @Test
    void startsOnlyOneServerForConcurrentCommands() throws Exception {
        List<FlomProcess> starters = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            starters.add(flom("-d", "60000", "-r", "foo", "--", "echo", "ran"));
        }
        for (FlomProcess starter : starters) {
            assertThat(starter.await().asTheOriginal()).isEqualTo(new CommandRun(0, "ran\n", ""));
        }
        assertThat(servers()).hasSize(1);

        Path grandchild = dir.resolve("grandchild");
        String script = "sh -c 'trap \"\" TERM; echo $$ > " + grandchild + "; while :; do sleep 0.1; done' & wait";
        try (FlomProcess flom = flom("-d", "0", "-r", "foo", "--kill-after=500ms", "--", "sh", "-c", script)) {
            await().atMost(LIMIT)
                    .until(() -> Files.exists(grandchild)
                            && Files.readString(grandchild).endsWith("\n"));
            servers().forEach(ProcessHandle::destroyForcibly);
            long begin = System.nanoTime();
            CommandRun run = flom.await();
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(20));
            assertThat(run.exitStatus()).isEqualTo(99);
            assertThat(run.err()).contains("the lock on resource 'foo' is lost").contains("terminating the command");
            long pid = Long.parseLong(Files.readString(grandchild).strip());
            assertThat(ProcessHandle.of(pid).map(ProcessTree::isRunning).orElse(false))
                    .isFalse();
        }
    }

    /** The server is frozen at first, so that the second command certainly finds no socket. */
    @Test
    void keepsOneHolderWhenTemporaryDirectoryIsCleanedDuringJob() throws Exception {
        SystemRequirements.requireProc();
        String socket = dir.resolve("flom-socket").toString();
        Path running = dir.resolve("running");
        String job = "touch " + running + "; while [ -e " + running + " ]; do sleep 0.1; done";
        try (FlomProcess holder = FlomProcess.start(dir, variables, "-d", "5s", "-s", socket, "--", "sh", "-c", job)) {
            await().atMost(LIMIT).until(() -> Files.exists(running));
            ProcessHandle server = servers().get(0);
            signal("STOP", server);
            for (Path file : temporaryFiles()) {
                Files.delete(file);
            }
            try (FlomProcess rival =
                    FlomProcess.start(dir, variables, "-d", "5s", "-s", socket, "-o", "0", "--", "echo", "ran")) {
                // The command creates a lock file before it decides whether to start a server.
                await().atMost(LIMIT).until(() -> !temporaryFiles().isEmpty());
                await().during(Duration.ofSeconds(2))
                        .atMost(LIMIT)
                        .until(() -> servers().size() == 1);
                signal("CONT", server);

                CommandRun refused = rival.await();
                assertThat(refused.exitStatus()).as(refused.err()).isEqualTo(98);
                assertThat(refused.err()).doesNotContain("is being started");
            }
            Files.delete(running);
            assertThat(holder.await().exitStatus()).isZero();
        }
    }

    private List<Path> temporaryFiles() throws IOException {
        try (Stream<Path> files = Files.list(dir)) {
            return files.filter(file -> file.getFileName().toString().startsWith("flom-"))
                    .toList();
        }
    }

    /**
     * The flom script starts its JVM with some signals ignored. A server that this JVM starts must still respond to
     * those signals.
     */
    @Test
    void autoStartedServerDoesNotInheritIgnoredSignalsFromFlomScript() throws Exception {
        CommandRun run = new FlomScript(dir, Integer.parseInt(port))
                .run("export FLOMD_JAR=" + PackagedService.jar(), "flom -d 600000 -- true");
        assertThat(run.exitStatus()).as(run.err()).isZero();
        assertThat(servers()).hasSize(1).allMatch(ProcessHandle::destroy);
        await().atMost(LIMIT).until(() -> servers().isEmpty());
    }

    @Test
    void startsNewServerWhileIdleOneIsShuttingDown() throws Exception {
        SystemRequirements.requireProc();
        Path log = dir.resolve("server.log");
        assertThat(flom("-d", "2000", "-t", log.toString(), "--", "true")
                        .await()
                        .asTheOriginal())
                .isEqualTo(new CommandRun(0, "", ""));
        ProcessHandle server = servers().get(0);
        await().pollInterval(Duration.ofMillis(5))
                .atMost(LIMIT)
                .until(() -> Files.readString(log).contains("shutting down"));
        // Freeze the server in mid-shutdown until the next command has sent its request.
        signal("STOP", server);
        assertThat(log).content().contains("listening for locks on tcp 127.0.0.1:" + port);
        // Without FLOMD_JAR, flom must find flomd.jar next to flom.jar.
        variables = List.of();
        try (FlomProcess next = flom("-d", "900", "--", "echo", "ran")) {
            await().atMost(LIMIT)
                    .until(() -> hasUnreadRequest() || !next.process().isAlive());
            signal("CONT", server);
            assertThat(next.await()).satisfies(run -> assertThat(run.out()).isEqualTo("ran\n"));
        }
        await().atMost(LIMIT).until(() -> servers().isEmpty());
        assertThat(flom("-d", "0", "--", "true").await().exitStatus()).isEqualTo(99);
    }

    @Test
    @Tag("release")
    void runsCommandOnServerThatNeedsOverOneMinuteToStart() throws Exception {
        try (FlomProcess flom = flom("-d", "5s", "--", "echo", "ran")) {
            await().atMost(LIMIT).until(() -> !servers().isEmpty());
            ProcessHandle server = servers().get(0);
            signal("STOP", server);
            await().atMost(LIMIT.multipliedBy(2)).until(() -> flom.err().contains("retrying"));
            signal("CONT", server);

            CommandRun run = flom.await();
            assertThat(run.exitStatus()).as(run.err()).isZero();
            assertThat(run.out()).isEqualTo("ran\n");
        }
        await().atMost(LIMIT).until(() -> servers().isEmpty());
    }

    /** Whether a connection to the server's port has data that the server has not read yet. */
    private boolean hasUnreadRequest() throws IOException {
        String place = ":%04X ".formatted(Integer.parseInt(port));
        // A dual-stack server has its connections in the IPv6 table.
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            if (Files.exists(table)
                    && Files.readAllLines(table).stream()
                            .map(line -> line.strip().split(" +"))
                            .anyMatch(words -> (words[1] + " ").endsWith(place)
                                    && words[3].equals("01")
                                    && !words[4].endsWith(":00000000"))) {
                return true;
            }
        }
        return false;
    }

    private static void signal(String name, ProcessHandle process) throws Exception {
        new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                .start()
                .waitFor();
    }

    @Test
    void listsLocksOfAutomaticallyStartedServer() throws Exception {
        Path held = dir.resolve("held");
        Path go = dir.resolve("go");
        String command = "echo > " + held + "; while ! test -e " + go + "; do sleep 0.05; done";
        try (FlomProcess flom = flom("-d", "900", "-r", "/seen", "--", "sh", "-c", command)) {
            await().atMost(LIMIT).until(() -> Files.exists(held));
            assertThat(flom.err())
                    .isEqualTo("flom: no server responded, so one is being started on this host;"
                            + " inspect it with flom --show or flom --console\n");
            assertThat(flom("--show").await())
                    .satisfies(run -> assertThat(run.out()).contains("/seen"))
                    .satisfies(run -> assertThat(run.exitStatus()).isZero());
            assertThat(servers().get(0).info().arguments().orElseThrow()).contains("--flom.cluster.storage=memory");
            assertThat(flom("--console").await().out()).matches("http://127[.]0[.]0[.]1:\\d+/#token=\\S+\n");
            Files.createFile(go);
            assertThat(flom.await().exitStatus()).isZero();
        }
    }

    @Test
    void reportsFailedServerStartWhenSocketDirectoryIsMissing() throws Exception {
        String message =
                "flom_client_connect: ret_cod=-2 (ERROR: flom command was not able to start a new daemon and/or"
                        + " connect to it)\n";
        String socket = dir.resolve("none").resolve("socket").toString();
        try (FlomProcess noDirectory = FlomProcess.start(dir, "-d", "5s", "-s", socket, "--", "true")) {
            assertThat(noDirectory.await())
                    .satisfies(run -> assertThat(run.asTheOriginal()).isEqualTo(new CommandRun(99, "", message)))
                    .satisfies(run -> assertThat(run.err())
                            .contains("no server could be started: the directory of socket " + socket
                                    + " does not exist\n"));
        }
    }
}
