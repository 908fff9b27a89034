package io.flomd.cli;

import static io.flomd.testing.ScriptedServer.first;
import static io.flomd.testing.ScriptedServer.later;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.access.AccessRules;
import io.flomd.cli.process.ProcessTree;
import io.flomd.cli.terminal.CommandContext;
import io.flomd.cli.terminal.Output;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.FreePorts;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ScriptedServer;
import io.flomd.testing.ScriptedServer.Pause;
import io.flomd.testing.TcpRelay;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the flom command in process, against a real server. */
@MostlyWaits
class FlomCommandTest {
    @TempDir
    Path dir;

    private TestServer server;
    private int port;

    @BeforeEach
    void start() {
        server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 100));
        port = server.address().getPort();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private FlomClient client() {
        return new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", port)));
    }

    private void awaitWaiters(int number) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .until(() -> server.view().resources().stream()
                                .mapToInt(resource -> resource.waiters().size())
                                .sum()
                        == number);
    }

    @Test
    void tellsCommandWhichElementOfResourceSetWasLocked() throws IOException {
        Path out = dir.resolve("out");
        CommandRun run = CommandRun.at(
                port,
                "-V",
                "-r",
                "red.green",
                "--",
                "sh",
                "-c",
                "echo \"$1 $2 $FLOM_RESOURCE $FLOM_ELEMENT $FLOM_FENCING_TOKEN\" > " + out,
                "sh",
                "x");
        assertThat(run.exitStatus()).isZero();
        assertThat(run.out()).endsWith("Locked element is 'red'\n");
        assertThat(Files.readString(out)).matches("x red red.green red [1-9][0-9]*\n");
    }

    @Test
    void doesNotSetFlomElementEnvironmentVariableForSimpleLock() {
        Path out = dir.resolve("out");
        CommandRun.at(port, "-r", "foo", "--", "sh", "-c", "echo $# \"${FLOM_ELEMENT-unset}\" > " + out, "sh");
        assertThat(out).hasContent("0 unset");
    }

    @ParameterizedTest
    @CsvSource({"exit 0, 0", "exit 7, 7", "exit 255, 255", "kill -9 $$, 137", "kill -15 $$, 143"})
    void exitsWithStatusOfCommand(String script, int status) {
        assertThat(CommandRun.at(port, "--", "sh", "-c", script).exitStatus()).isEqualTo(status);
    }

    @Test
    void rollsBackTransactionalSequenceWhenCommandFails() {
        Path out = dir.resolve("out");
        String append = "echo $0 >> " + out;
        CommandRun.at(port, "-i", "60000", "-r", "_S_s[1]", "--", "sh", "-c", append + "; kill -9 $$");
        CommandRun.at(port, "-r", "_S_s[1]", "--", "sh", "-c", append + "; exit 1");
        CommandRun.at(port, "-r", "_S_s[1]", "--", "sh", "-c", append);
        CommandRun.at(port, "-r", "_S_s[1]", "--", "sh", "-c", append);
        assertThat(out).hasContent("1\n1\n1\n2");
    }

    @Test
    void reportsUnexecutableCommandAndReleasesLock() {
        CommandRun run = CommandRun.at(port, "-r", "foo", "--", "no-such-command-anywhere");
        assertThat(run.exitStatus()).isEqualTo(97);
        assertThat(run.asTheOriginal().err())
                .matches("\n\\*\\* \\(flom:\\d+\\): WARNING \\*\\*: \\d\\d:\\d\\d:\\d\\d\\.\\d{3}:"
                        + " Unable to execute command 'no-such-command-anywhere'\n\n");
        assertThat(CommandRun.at(port, "-o", "0", "-r", "foo", "--", "true").exitStatus())
                .isZero();
        // The command is not run by a shell, so this whole word is taken as a program name.
        assertThat(CommandRun.at(port, "--", "echo hi | cat").exitStatus()).isEqualTo(97);
        assertThat(CommandRun.at(port, "-r", "foo").exitStatus()).isEqualTo(97);
    }

    @Test
    void releasesLockEvenIfStderrIsBlocked() throws Exception {
        CountDownLatch writes = new CountDownLatch(1);
        CountDownLatch reads = new CountDownLatch(1);
        OutputStream full = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                writes.countDown();
                try {
                    reads.await();
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
            }
        };
        CommandContext context = new CommandContext(
                Map.of(), dir, "tester", dir, dir, List.of(), new Output(OutputStream.nullOutputStream(), full), false);
        String[] args = {"-a", "127.0.0.1", "-p", Integer.toString(port), "-d", "0", "--", "/nonexistent"};
        Thread flom = new Thread(() -> new FlomCommand(context).run(args), "flom");
        flom.start();
        try {
            writes.await();
            await().until(() -> server.view().resources().stream()
                    .allMatch(resource -> resource.holders().isEmpty()));
        } finally {
            reads.countDown();
            flom.join();
        }
    }

    @Test
    void terminatesCommandWhenFlomIsInterrupted() throws Exception {
        Path pid = dir.resolve("pid");
        Thread flom = new Thread(
                () -> CommandRun.at(port, "--", "sh", "-c", "echo $$ > " + pid + "; exec sleep 600"), "flom");
        flom.start();
        await().until(() -> Files.exists(pid) && Files.readString(pid).endsWith("\n"));
        ProcessHandle command =
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
        flom.interrupt();
        flom.join();
        assertThat(ProcessTree.isRunning(command)).isFalse();
    }

    @Test
    void saysWhyTheLockWasNotAcquired() throws InterruptedException {
        try (FlomClient holder = client();
                HeldLock lock = holder.acquire(LockRequest.of("foo"))) {
            assertThat(lock.isHeld()).isTrue();
            CommandRun busy = CommandRun.at(port, "-r", "foo", "-o", "0", "--", "true");
            assertThat(busy.asTheOriginal())
                    .isEqualTo(new CommandRun(98, "", "Resource already locked, the lock cannot be obtained\n"));
            CommandRun timeout = CommandRun.at(port, "-r", "foo", "-o", "120", "--", "true");
            assertThat(timeout.asTheOriginal())
                    .isEqualTo(new CommandRun(
                            98, "", "The lock was not obtained because timeout (120 milliseconds) expired\n"));
        }
        assertThat(CommandRun.at(port, "-r", "bar", "-e", "no", "-o", "0", "--", "true")
                        .asTheOriginal())
                .isEqualTo(new CommandRun(
                        96, "", "The resource could be available in the future, but the requester can't wait\n"));
        assertThat(CommandRun.at(port, "-r", "n[2]", "-q", "3", "--", "true").asTheOriginal())
                .isEqualTo(new CommandRun(
                        99, "", "Resource will never satisfy the request, the lock cannot be obtained\n"));
        assertThat(CommandRun.at(port, "-r", "_t_%d[1]", "--", "true").asTheOriginal())
                .isEqualTo(new CommandRun(
                        99,
                        "",
                        "flom_client_lock: ret_cod=-13 (ERROR: client/server protocol error, an unexpected packet of data"
                                + " was received)\n"));
    }

    @Test
    void doesNotRunCommandWhenLockIsRefused() throws Exception {
        Path ran = dir.resolve("ran");
        CompletableFuture<CommandRun> late = CompletableFuture.supplyAsync(
                () -> CommandRun.at(port, "-r", "r[2]", "-e", "no", "-q", "3", "--", "touch", ran.toString()));
        await().until(() -> !server.view().awaitingCreation().isEmpty());
        CommandRun.at(port, "-r", "r[2]", "--", "true");
        CommandRun run = late.get(60, TimeUnit.SECONDS);
        assertThat(run.exitStatus()).isEqualTo(99);
        assertThat(run.asTheOriginal().err())
                .isEqualTo("flom_client_lock: ret_cod=3 (INFO: the lock can not be obtained, generic issue)\n");
        assertThat(ran).doesNotExist();
    }

    @Test
    void lockTimeoutDoesNotRestartWhenServerSaysToKeepWaiting() {
        // If each message restarted the timeout, the request would fail only after 5.5 seconds.
        try (ScriptedServer scripted = new ScriptedServer(first(2), new Pause(2500), later(24, 1))) {
            long begin = System.nanoTime();
            CommandRun run = CommandRun.at(scripted.port(), "-r", "foo", "-e", "no", "-o", "3000", "--", "true");
            assertThat(Duration.ofNanos(System.nanoTime() - begin))
                    .isBetween(Duration.ofMillis(3000), Duration.ofMillis(5400));
            assertThat(run.exitStatus()).isEqualTo(98);
        }
    }

    @Test
    void failsWhenNoServerIsReachableAndAutoStartIsDisabled() throws IOException {
        int freePort = FreePorts.one();
        String message = "flom_client_connect: ret_cod=-105 (ERROR: 'connect' function returned an error condition)\n";
        assertThat(CommandRun.at(freePort, "--", "true").asTheOriginal()).isEqualTo(new CommandRun(99, "", message));
        assertThat(CommandRun.at(70_000, "--", "true").asTheOriginal()).isEqualTo(new CommandRun(99, "", message));
        assertThat(CommandRun.of("-s", dir.resolve("none").toString(), "-d", "0", "--", "true")
                        .asTheOriginal())
                .isEqualTo(new CommandRun(99, "", message));
        assertThat(CommandRun.of("-a", "no-such-host.invalid", "-d", "0", "--", "true")
                        .asTheOriginal()
                        .err())
                .isEqualTo(
                        "flom_client_connect: ret_cod=-110 (ERROR: 'getaddrinfo' function returned an error condition)\n");
        CommandRun shutdown = CommandRun.at(freePort, "-X");
        assertThat(shutdown.asTheOriginal())
                .isEqualTo(new CommandRun(99, "Starting FLoM daemon immediate shutdown...\n", message));
    }

    @Test
    void stopsServerWithEitherGracefulOrImmediateShutdownOption() {
        CommandRun quiesce = CommandRun.at(port, "-x");
        assertThat(quiesce).isEqualTo(new CommandRun(0, "Starting FLoM daemon quiesce shutdown...\n", ""));
        await().untilAsserted(() -> assertThat(server.seen).contains("shut down in order"));
        try (TestServer other = new TestServer()) {
            CommandRun immediate = CommandRun.at(other.address().getPort(), "-X");
            assertThat(immediate).isEqualTo(new CommandRun(0, "Starting FLoM daemon immediate shutdown...\n", ""));
            await().untilAsserted(() -> assertThat(other.seen).contains("shut down at once"));
        }
    }

    @Test
    void failsAndNamesTheRemedyWhenServerRefusesToShutDown() {
        try (TestServer other =
                new TestServer(TestServer.settings("127.0.0.1"), AccessRules.of(List.of("deny what=shutdown")))) {
            CommandRun run = CommandRun.at(other.address().getPort(), "-x");
            assertThat(run.exitStatus()).isEqualTo(99);
            assertThat(run.err()).contains("has refused to shut down", "flom.server.shutdown-from");
            assertThat(other.seen).noneMatch(text -> text.startsWith("shut down"));
        }
    }

    @Test
    void escapesControlCharactersSentByServer() {
        String element = "<msg level=\"3\" verb=\"1\" step=\"16\"><answer rc=\"0\" element=\"a&#27;[2J&#10;b\"/></msg>";
        try (ScriptedServer liar = new ScriptedServer(new ScriptedServer.Send(ScriptedServer.HEADER + element))) {
            CommandRun run = CommandRun.at(liar.port(), "--verbose", "-r", "a.b", "--", "true");
            assertThat(run.out()).endsWith("Locked element is 'a\\u001b[2J\\nb'\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--quiet", "--keep=50m", "--lease=30s", "--hold=1m"})
    void waitsForElectionEvenIfItDoesNotWaitForLock(String option) throws Exception {
        int leaderPort = FreePorts.one();
        CompletableFuture<CommandRun> run;
        try (ServerSocket notReady = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            notReady.setSoTimeout(60_000);
            String nodes = "127.0.0.1:" + leaderPort + ",127.0.0.1:" + notReady.getLocalPort();
            run = CompletableFuture.supplyAsync(
                    () -> CommandRun.of("-a", nodes, "-r", "foo", "-o", "0", option, "--", "true"),
                    work -> new Thread(work).start());
            for (int round = 0; round < 5; round++) {
                notReady.accept().close();
            }
        }
        TcpRelay leader = new TcpRelay(leaderPort, port);
        try (leader) {
            assertThat(run.get(1, TimeUnit.MINUTES)).isEqualTo(new CommandRun(0, "", ""));
        }
    }

    @Test
    void skipsClusterNodeThatIsNotReady() {
        try (TestServer notReady = new TestServer()) {
            notReady.engine.close();
            String nodes = "127.0.0.1:" + notReady.address().getPort() + ",127.0.0.1";
            CommandRun run = CommandRun.of("-a", nodes, "-p", Integer.toString(port), "-r", "foo", "--", "true");
            assertThat(run).isEqualTo(new CommandRun(0, "", ""));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "UnicastAddress=192.0.2.1, -A239.255.0.99, MulticastAddress='239.255.0.99'",
        "UnicastAddress=192.0.2.1, -s/tmp/none, SocketName='/tmp/none'",
        "SocketName=/tmp/none, -a192.0.2.1, UnicastAddress='192.0.2.1'"
    })
    void prefersServerFromCommandLineOverConfigurationFile(String inFile, String option, String shown)
            throws IOException {
        Files.writeString(dir.resolve("flom.conf"), "[Daemon]\n" + inFile + "\nLifespan=0\n");
        CommandRun run = CommandRun.in(dir, Map.of(), "-V", option);
        assertThat(run.out()).contains("[Daemon]/" + shown + "\n").doesNotContain(inFile.replace("=", "='"));
        assertThat(run.err()).contains("No command to execute!");
    }

    @Test
    void doesNotAutoStartServerWhenSeveralServerAddressesAreGiven() {
        CommandRun run = CommandRun.of("-a", "127.0.0.1:1,127.0.0.1:2", "-d", "5s", "-o", "0", "--", "true");
        assertThat(run.exitStatus()).isEqualTo(99);
        assertThat(run.err()).contains("no server could be started: several servers are specified");
    }

    @Test
    void neverRunsTwoCommandsConcurrentlyOnSameResource() throws Exception {
        Path file = Files.createFile(dir.resolve("log"));
        String script = "for i in 1 2 3; do echo $0 >> " + file + "; sleep 0.02; done";
        List<CompletableFuture<CommandRun>> runs = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            String name = "c" + i;
            runs.add(CompletableFuture.supplyAsync(
                    () -> CommandRun.at(port, "-r", "foo", "--", "sh", "-c", script, name)));
        }
        for (CompletableFuture<CommandRun> run : runs) {
            assertThat(run.get(60, TimeUnit.SECONDS).exitStatus()).isZero();
        }
        List<String> lines = Files.readAllLines(file);
        assertThat(lines).hasSize(24);
        for (int i = 0; i < lines.size(); i += 3) {
            assertThat(lines.subList(i, i + 3)).containsOnly(lines.get(i));
        }
    }

    @Test
    void runsTwoHundredCommandsInArrivalOrder() throws Exception {
        int commands = 200;
        Path file = Files.createFile(dir.resolve("log"));
        List<String> expected = new ArrayList<>();
        List<Future<CommandRun>> runs = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(commands);
        try (FlomClient holder = client()) {
            HeldLock first = holder.acquire(LockRequest.of("foo"));
            for (int i = 0; i < commands; i++) {
                String name = Integer.toString(i);
                expected.add(name);
                runs.add(threads.submit(
                        () -> CommandRun.at(port, "-r", "foo", "--", "sh", "-c", "echo $0 >> " + file, name)));
                awaitWaiters(i + 1);
            }
            first.release();
            for (Future<CommandRun> run : runs) {
                assertThat(run.get(30, TimeUnit.SECONDS).exitStatus()).isZero();
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(Files.readAllLines(file)).isEqualTo(expected);
    }

    @Test
    void runsCommandUnderLockOverUnixSocket() {
        Path socket = dir.resolve("flomd.sock");
        try (TestServer local = new TestServer(
                TestServer.settings(
                        "127.0.0.1",
                        socket.toString(),
                        new io.flomd.server.ServerSettings.Keepalive(60, 10, 6),
                        100,
                        Duration.ofSeconds(5)),
                io.flomd.engine.EngineClock.WALL)) {
            assertThat(CommandRun.of("-s", socket.toString(), "-d", "0", "--", "sh", "-c", "exit 4")
                            .exitStatus())
                    .isEqualTo(4);
            assertThat(local.seen).contains("connected unix");
        }
    }
}
