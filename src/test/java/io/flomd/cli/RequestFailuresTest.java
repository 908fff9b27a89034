package io.flomd.cli;

import static io.flomd.testing.ScriptedServer.first;
import static io.flomd.testing.ScriptedServer.later;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.access.AccessRules;
import io.flomd.cli.process.ExecFailure;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.ServerAddress;
import io.flomd.server.TestServer;
import io.flomd.testing.FreePorts;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ScriptedServer;
import io.flomd.testing.ScriptedServer.Step;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the explanation that flom prints before the FLoM-compatible error message. The explanation names the resource,
 * the server and the cause.
 */
@MostlyWaits
class RequestFailuresTest {
    @TempDir
    Path dir;

    private static String causeAt(int port, String... args) {
        String err = CommandRun.at(port, args).err();
        assertThat(err).endsWith("\n");
        List<String> causes = err.lines()
                .filter(line -> line.startsWith("flom: "))
                .filter(line -> !line.contains("; retrying for up to "))
                .toList();
        assertThat(causes).hasSize(1);
        return causes.get(0).substring("flom: ".length());
    }

    private static String causeFrom(Step... script) {
        try (ScriptedServer server = new ScriptedServer(script)) {
            return causeAt(server.port(), "--reconnect-timeout=100ms", "-r", "/backup", "--", "true")
                    .replace("127.0.0.1:" + server.port(), "HOST:PORT");
        }
    }

    @Test
    void explainsUnreachableServer() throws IOException {
        int port = FreePorts.one();
        assertThat(causeAt(port, "-r", "/backup", "--", "true"))
                .isEqualTo("resource '/backup': no server at 127.0.0.1:" + port + ": Connection refused");
        assertThat(causeAt(port, "-x")).isEqualTo("no server at 127.0.0.1:" + port + ": Connection refused");
    }

    @Test
    void errorMessageExplainsWhyServerMayHaveDroppedRequest() {
        assertThat(causeFrom(new ScriptedServer.Close()))
                .isEqualTo(
                        "resource '/backup': server HOST:PORT closed the connection without a response: it is shutting"
                                + " down, is not ready, requires TLS, or has too many clients");
        assertThat(causeFrom(first(1), new ScriptedServer.Close()))
                .isEqualTo(
                        "resource '/backup': server HOST:PORT closed the connection, and no server accepted the request"
                                + " again within 100 ms");
        assertThat(causeFrom(first(1), later(32, 4), new ScriptedServer.Close()))
                .isEqualTo("resource '/backup': server HOST:PORT is shutting down and accepts no more requests, and no"
                        + " server accepted the request again within 100 ms");
        assertThat(causeFrom(first(1), later(32, 4)))
                .isEqualTo(
                        "resource '/backup': an operator has removed the request from the queue of server HOST:PORT");
        assertThat(causeFrom(first(4)))
                .isEqualTo(
                        "resource '/backup': server HOST:PORT cannot queue the request: it is shutting down, or has reached a"
                                + " limit");
    }

    @Test
    void explainsRefusalByAccessRule() {
        AccessRules rules = AccessRules.of(List.of("deny resource=/prod/*", "deny resource=secret"));
        try (TestServer server = new TestServer(TestServer.settings("127.0.0.1"), rules)) {
            int port = server.address().getPort();
            String refused = "': refused by server 127.0.0.1:" + port + ": its access rules deny this client the lock";
            assertThat(causeAt(port, "-r", "secret", "--", "true")).isEqualTo("resource 'secret" + refused);
            assertThat(causeAt(port, "-r", "/prod/db", "--", "true"))
                    .isEqualTo("resource '/prod/db" + refused + ", or the path has too many levels");
        }
    }

    @Test
    void explainsWhyLockRequestCannotBeSatisfied() {
        try (TestServer server = new TestServer()) {
            int port = server.address().getPort();
            assertThat(causeAt(port, "-r", "_t_%Y%d[1]", "--", "true"))
                    .isEqualTo(
                            "resource '_t_%Y%d[1]': refused by server 127.0.0.1:" + port
                                    + ": the timestamp must change at"
                                    + " least once an hour, so its format must contain one of %H %I %M %R %S %T %X %c %r %s #f");
            assertThat(causeAt(port, "-r", "n[2]", "-q", "3", "--", "true"))
                    .isEqualTo("resource 'n[2]': it has 2 units, but 3 were requested");
            assertThat(causeAt(port, "-r", "/none", "-e", "no", "-o", "0", "--", "true"))
                    .isEqualTo("resource '/none': it does not exist at server 127.0.0.1:" + port
                            + ", and the request neither creates it nor waits for it");
            assertThat(causeAt(port, "-r", "/none", "-e", "no", "-o", "20", "--", "true"))
                    .isEqualTo(
                            "resource '/none': no client has created it at server 127.0.0.1:" + port + " after 20 ms");
        }
    }

    @Test
    void reportsHolderWhenLockIsBusy() {
        SystemRequirements.requireProc();
        try (TestServer server = new TestServer();
                FlomClient holder = new FlomClient(ClientSettings.builder(new ServerAddress.Tcp(
                                "127.0.0.1", server.address().getPort()))
                        .program("nightly\u001b[2J")
                        .build())) {
            int port = server.address().getPort();
            holder.lock("nightly.sh").lock();
            String user = System.getProperty("user.name");
            String process = "nightly?[2J[" + ProcessHandle.current().pid() + "]";
            assertThat(causeAt(port, "-r", "/nightly.sh", "-o", "0", "--", "true"))
                    .startsWith("resource '/nightly.sh': locked by " + user + "@")
                    .endsWith(" " + process + " at server 127.0.0.1:" + port);
            assertThat(causeAt(port, "-r", "/nightly.sh", "-o", "20", "--", "true"))
                    .startsWith("resource '/nightly.sh': still locked at server 127.0.0.1:" + port + " after 20 ms; "
                            + user + "@")
                    .endsWith(" " + process + " held it when the wait began");
        }
    }

    @Test
    void identifiesHolderByAddressWhenItsProgramIsUnknown() {
        try (TestServer server = new TestServer();
                FlomClient holder = new FlomClient(ClientSettings.builder(new ServerAddress.Tcp(
                                "127.0.0.1", server.address().getPort()))
                        .program(null)
                        .build())) {
            int port = server.address().getPort();
            holder.lock("nightly.sh").lock();
            assertThat(causeAt(port, "-r", "/nightly.sh", "-o", "0", "--", "true"))
                    .matches("resource '/nightly.sh': locked by 127.0.0.1:\\d+ at server 127.0.0.1:" + port);
        }
    }

    @Test
    void usesConfiguredExitCodeWhenLockIsBusy() {
        try (TestServer server = new TestServer();
                FlomClient holder = new FlomClient(ClientSettings.of(
                        new ServerAddress.Tcp("127.0.0.1", server.address().getPort())))) {
            int port = server.address().getPort();
            holder.lock("nightly.sh").lock();
            for (String limit : List.of("0", "20ms")) {
                String[] busy = {"--busy-status=75", "-r", "/nightly.sh", "-o", limit, "--", "true"};
                assertThat(CommandRun.at(port, busy).exitStatus()).isEqualTo(75);
                assertThat(CommandRun.at(port, busy).err()).contains("/nightly.sh");
                String[] quiet = {"--quiet", "-r", "/nightly.sh", "-o", limit, "--", "true"};
                assertThat(CommandRun.at(port, quiet)).isEqualTo(new CommandRun(98, "", ""));
            }
            assertThat(CommandRun.at(port, "--quiet", "-r", "a.sh", "--", "true"))
                    .satisfies(run -> assertThat(run.err()).startsWith("flom: 'a.sh' would be a set of 2 elements"));
            assertThat(CommandRun.at(port, "--quiet", "--name-hint=no", "-r", "a.sh", "--", "true"))
                    .isEqualTo(new CommandRun(0, "", ""));
        }
    }

    @Test
    void reportsUnresponsiveServerEvenInQuietMode() {
        try (ScriptedServer silent = new ScriptedServer()) {
            String[] words = {"--quiet", "--busy-status=0", "-r", "/backup", "-o", "300ms", "--", "true"};
            CommandRun run = CommandRun.at(silent.port(), words);
            assertThat(run.exitStatus()).isEqualTo(99);
            assertThat(run.err()).contains("did not answer");
            words[0] = "--status=no-server=75";
            assertThat(CommandRun.at(silent.port(), words).exitStatus()).isEqualTo(75);
            words[0] = "--without-server=run";
            assertThat(CommandRun.at(silent.port(), words).exitStatus()).isZero();
        }
    }

    @Test
    void quietModeStillReportsUnreachableServerAndAbortedRequest() throws IOException {
        String[] quiet = {"--quiet", "--busy-status=0", "-r", "/backup", "--", "true"};
        CommandRun noServer = CommandRun.at(FreePorts.one(), quiet);
        assertThat(noServer.exitStatus()).isEqualTo(99);
        assertThat(noServer.err()).contains("no server at");
        for (Step[] script : List.of(new Step[] {first(1), later(32, 4)}, new Step[] {first(4)})) {
            try (ScriptedServer ending = new ScriptedServer(script)) {
                CommandRun run = CommandRun.at(ending.port(), quiet);
                assertThat(run.exitStatus()).isIn(98, 99);
                assertThat(run.err()).containsAnyOf("shutting down", "an operator");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "DIR/none | cannot find file 'DIR/none'",
                "DIR | 'DIR' is a directory",
                "DIR/plain | 'DIR/plain' is not executable; set the permission with chmod +x",
                "plain | 'DIR/plain' is not executable; set the permission with chmod +x",
                "none | cannot find program 'none' in PATH",
                "pom.xml | cannot find program 'pom.xml' in PATH; to run the file in the current directory, use ./pom.xml",
                "a b | cannot find program 'a b' in PATH; to run a shell command, use sh -c 'COMMAND'",
                "A=b | cannot find program 'A=b' in PATH; to run a shell command, use sh -c 'COMMAND'",
                "source | cannot find program 'source' in PATH; to run a shell command, use sh -c 'COMMAND'",
                "windows | the system cannot execute 'DIR/windows': it has Windows line endings; convert them to Unix line endings",
                "lost | the system cannot execute 'DIR/lost': its interpreter '/none/sh' is missing or not executable",
                "binary | the system cannot execute 'DIR/binary'",
            })
    void explainsWhyCommandCannotBeExecuted(String word, String cause) throws IOException {
        Files.writeString(dir.resolve("plain"), "#!/bin/sh\n");
        for (Map.Entry<String, String> program : Map.of(
                        "windows", "#!/bin/sh\r\necho\r\n", "lost", "#! /none/sh -e\n", "binary", "\u007fELF")
                .entrySet()) {
            Path file = Files.writeString(dir.resolve(program.getKey()), program.getValue());
            assertThat(file.toFile().setExecutable(true)).isTrue();
        }
        String folder = dir.toString();
        assertThat(ExecFailure.reason(word.replace("DIR", folder), "/nonexistent:" + folder))
                .isEqualTo(cause.replace("DIR", folder));
    }

    @Test
    void suggestsThatUnknownCommandMayBeALockName() {
        try (TestServer server = new TestServer()) {
            int port = server.address().getPort();
            String missing = "cannot find program 'none' in PATH";
            assertThat(causeAt(port, "none", "true"))
                    .isEqualTo(missing + "; if this is the name of the lock, use -r none");
            assertThat(causeAt(port, "none")).isEqualTo(missing);
            assertThat(causeAt(port, "-r", "backup", "none", "true")).isEqualTo(missing);
        }
    }

    @Test
    void printsCauseWhenCommandIsDirectory() {
        try (TestServer server = new TestServer()) {
            assertThat(causeAt(server.address().getPort(), "--", dir.toString()))
                    .isEqualTo("'" + dir + "' is a directory");
        }
    }
}
