package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.cli.CommandRun;
import io.flomd.discovery.DiscoveryResponder;
import io.flomd.server.FlomServer;
import io.flomd.testing.ScriptedResponder;
import io.flomd.wire.FlomMessage.DiscoverAnswer;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.TableIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs flom against a server with tokens, a service name, and its Actuator endpoints at the root. */
@Tag("slow")
class SecuredCommandTest {
    private static final String READER = "reader-token-0123456789";
    private static SecuredServer server;

    @TempDir
    private Path home;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        server = new SecuredServer(
                folder,
                "--flom.discovery.service-name=production",
                "--flom.admin.trust-loopback=false",
                "--flom.admin.reader-token=" + READER,
                "--management.endpoints.web.base-path=/");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private String tokenFile(String token) throws IOException {
        return "--token-file=" + Files.writeString(home.resolve("token"), "\uFEFF" + token + "\r\n");
    }

    private CommandRun flom(SecuredServer target, String variable, String arguments) {
        return CommandRun.in(
                home,
                Map.of("FLOM_CA_FILE", target.authority.toString(), "FLOM_TOKEN", variable),
                arguments.split(" "));
    }

    private CommandRun discover(SecuredServer target, String name) throws IOException {
        int port = target.context.getBean(DiscoveryResponder.class).status().port();
        return flom(
                target,
                "",
                "-A127.0.0.1 -P" + port + " --service-name=" + name + " " + tokenFile(SecuredServer.TOKEN)
                        + " -- true");
    }

    @Test
    void sendsTokenToDiscoveredServerWhoseCertificateHasServiceName() throws IOException {
        CommandRun run = discover(server, "Production");

        assertThat(run.exitStatus()).as(run.err()).isZero();
    }

    @Test
    void refusesCertificateThatMatchesOnlyNameInAnswer() throws Exception {
        try (SecuredServer other = new SecuredServer(
                home, "--flom.discovery.service-name=billing", "--flom.discovery.advertised-address=localhost")) {
            CommandRun run = discover(other, "billing");

            assertThat(run.exitStatus()).isEqualTo(99);
            assertThat(run.err()).contains("certificate", "billing");
        }
    }

    @Test
    void refusesWelcomeWithoutServiceName() {
        assertThatThrownBy(() -> StartTest.start("--flom.discovery.welcome-unnamed-clients=true"))
                .hasStackTraceContaining("welcome-unnamed-clients = true has no effect without a service name");
    }

    @ParameterizedTest
    @CsvSource({"production, 0, ''", "billing, 99, certificate"})
    void checksCertificateAtSourceOfAnswerBeforeSendingToken(String name, int status, String message) throws Exception {
        try (SecuredServer other = new SecuredServer(home, "--flom.discovery.service-name=" + name)) {
            int port = other.context.getBean(FlomServer.class).address().getPort();
            TableIdentity table = new TableIdentity("t", TableIdentity.Kind.SINGLE, name, false);
            byte[] answer = MessageWriter.encode(new DiscoverAnswer("127.0.0.2", port, table, true));
            try (ScriptedResponder responder = new ScriptedResponder(
                    Collections.nCopies(10, List.of(new String(answer, StandardCharsets.UTF_8))))) {
                CommandRun run = flom(
                        other,
                        "",
                        "-A127.0.0.1 -P" + responder.port() + " --service-name=" + name + " "
                                + tokenFile(SecuredServer.TOKEN) + " -- true");

                assertThat(run.exitStatus()).as(run.err()).isEqualTo(status);
                assertThat(run.err()).contains(message);
            }
        }
    }

    @Test
    void ignoresOtherServiceAndStartsNoServer() {
        int port = server.context.getBean(DiscoveryResponder.class).status().port();

        CommandRun run = flom(server, "", "-A127.0.0.1 -P" + port + " --service-name=staging -d5s -o0 -- true");

        assertThat(run.exitStatus()).isEqualTo(99);
        assertThat(run.err())
                .contains("no server answered", "for the service staging")
                .doesNotContain("flomd.jar");
    }

    @Test
    void refusesServiceNameWithoutGroup() {
        assertThat(flom(server, "", "--service-name=production -- true").err()).contains("needs a multicast group");
    }

    @Test
    void showsLocksWithTokenFileUnlessVariableHasToken() throws IOException {
        String show = "--show --show-url=" + server.url("https") + " ";

        assertThat(flom(server, "", show + tokenFile(READER)).exitStatus()).isZero();
        assertThat(flom(server, READER, show + tokenFile(SecuredServer.TOKEN)).exitStatus())
                .isZero();
        assertThat(flom(server, "", show + tokenFile(SecuredServer.TOKEN)).err())
                .contains("lacks the required role");
    }

    @ParameterizedTest
    @CsvSource({
        "'', it is empty",
        "web1 s3cret, it has several words",
        "'s3cret\ns3cret', it has several lines",
        "s3cret\u00e9, it contains a control character or a non-ASCII"
    })
    void namesTokenFileAndItsFaultOnBothPorts(String content, String fault) throws IOException {
        for (String action :
                new String[] {" -a" + server.address() + " -- true", " --show --show-url=" + server.url("https")}) {
            CommandRun run = flom(server, "", tokenFile(content) + action);

            assertThat(run.exitStatus()).isEqualTo(99);
            assertThat(run.err())
                    .contains(home.resolve("token") + " is invalid: " + fault)
                    .doesNotContain("s3cret");
        }
    }

    @Test
    void doesNotEnableTlsFromEnvironmentAlone() {
        CommandRun run = flom(server, SecuredServer.TOKEN, "-a" + server.address() + " -- true");

        assertThat(run.exitStatus()).isEqualTo(99);
        assertThat(run.err()).contains("TLS");
    }

    @Test
    void appliesActuatorRulesOnlyToItsEndpoints() throws Exception {
        assertThat(server.status("GET", "/", "", "")).isEqualTo(200);
        assertThat(server.status("GET", "/health", "", "")).isEqualTo(200);
        assertThat(server.status("PUT", "/api/v1/lease/locks/1", SecuredServer.TOKEN, "ttl=5m&resource=/job"))
                .isEqualTo(200);
        for (String path : List.of("/flomconf", "/metrics/jvm.info", "/locks", "/api/v1/sessions")) {
            assertThat(server.status("GET", path, "", "")).as(path).isEqualTo(401);
        }
    }
}
