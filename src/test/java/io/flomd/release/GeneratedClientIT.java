package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.PackagedService;
import io.flomd.network.RunningProcess;
import java.io.File;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that an independent tool generates from the OpenAPI document can acquire and release locks. */
@Tag("system")
@Tag("release")
class GeneratedClientIT {
    private static final Pattern HTTP = Pattern.compile("HTTP on 127\\.0\\.0\\.1 port (\\d+)");

    @TempDir
    private Path work;

    @Test
    void generatedClientAcquiresRenewsListsAndReleasesLocks() throws Exception {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(PackagedService.arguments());
        command.addAll(List.of(
                "--flom.daemon.unicast-port=0",
                "--flom.discovery.enabled=false",
                "--server.address=127.0.0.1",
                "--server.port=0"));
        try (RunningProcess service = RunningProcess.start("the service", command)) {
            Matcher port = HTTP.matcher(service.await(
                            "its port",
                            Duration.ofMinutes(2),
                            line -> HTTP.matcher(line).find())
                    .text());
            assertThat(port.find()).isTrue();
            String server = "http://127.0.0.1:" + port.group(1);
            Path description = work.resolve("openapi.json");
            HttpClient.newHttpClient()
                    .send(
                            HttpRequest.newBuilder(URI.create(server + "/api/v1/openapi.json"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofFile(description));
            Path sample = work.resolve("sample");
            MavenBuild.copy(Path.of("src", "test", "sample-openapi").toAbsolutePath(), sample);
            Path classPath = sample.resolve("classpath");
            MavenBuild.run(
                    sample,
                    "-Dopenapi=" + description,
                    "-Dmdep.outputFile=" + classPath,
                    "compile",
                    "dependency:build-classpath");
            assertThat(JavaProgram.run(
                            "-cp",
                            sample.resolve("target/classes")
                                    + File.pathSeparator
                                    + Files.readString(classPath).strip(),
                            "example.Report",
                            server))
                    .isEqualTo("""
                            first: held, 2 locks
                            renewed: 30000
                            listed: /report 1
                            second: 409 busy
                            released: free
                            """);
        }
    }
}
