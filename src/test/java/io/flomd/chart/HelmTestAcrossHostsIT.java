package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.RunningProcess;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code helm test} from a separate host, because the server trusts remote clients less than local ones. */
@Tag("system")
@Tag("release")
class HelmTestAcrossHostsIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    @BeforeEach
    void requireHosts() {
        SystemRequirements.requireNamespaces("bash", "ip", "openssl", "sysctl");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "config: {flom: {admin: {operator-token: }}}", "service: {managementPort: 8081}"})
    void helmTestPassesFromAnotherHost(String values) throws IOException {
        try (PodsOnHosts pods = new PodsOnHosts(Chart.renderValues(values), folder, Map.of())) {
            assertThat(pods.helmTest("10.77.0.9")).contains("flomd works", "status 0");
        }
    }

    /** The user mounts the token file into the server's pod only, so the test pod has no token. */
    @Test
    void helmTestPassesWithoutAToken() throws IOException {
        Path token = Files.writeString(folder.resolve("token"), "a-token-that-this-test-keeps");
        RenderedChart chart = Chart.renderValues("config: {flom: {admin: {operator-token-file: " + token + "}}}");
        try (PodsOnHosts pods = new PodsOnHosts(chart, folder, Map.of())) {
            assertThat(pods.helmTest("10.77.0.9")).contains("flomd works", "status 0");
        }
    }

    /** Uses the TLS example, with a certificate like the one that cert-manager would issue. */
    @Test
    void helmTestPassesWithTls() throws IOException {
        RenderedChart chart = Chart.render("mutual-tls");
        Certificate.Spec wanted = chart.one(Certificate.class).getSpec();
        try (PodsOnHosts pods = new PodsOnHosts(chart, folder, Map.of(wanted.secretName(), certificate(wanted)))) {
            assertThat(pods.helmTest("10.77.0.9")).contains("flomd works", "status 0");
        }
    }

    private Map<String, String> certificate(Certificate.Spec wanted) throws IOException {
        String names = wanted.dnsNames().stream().map(name -> "DNS:" + name).collect(Collectors.joining(","));
        // The first pod's address stands in for the name of the Service.
        Files.writeString(
                folder.resolve("extensions"),
                "subjectAltName=" + names + ",IP:10.77.0.1\nextendedKeyUsage=serverAuth,clientAuth\n");
        try (RunningProcess openssl = RunningProcess.start(
                "openssl", List.of("sh", "-ec", """
                cd "$1"
                openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=Locks -keyout ca.key -out ca.crt
                openssl req -newkey rsa:2048 -nodes -subj "/CN=$2" -keyout tls.key -out tls.csr
                openssl x509 -req -in tls.csr -CA ca.crt -CAkey ca.key -CAcreateserial -days 1 -extfile extensions -out tls.crt
                """, "sh", folder.toString(), wanted.commonName()))) {
            assertThat(openssl.awaitEnd(LIMIT)).as(openssl.text()).isZero();
        }
        return Map.of("tls.crt", read("tls.crt"), "tls.key", read("tls.key"), "ca.crt", read("ca.crt"));
    }

    private String read(String file) throws IOException {
        return Files.readString(folder.resolve(file));
    }
}
