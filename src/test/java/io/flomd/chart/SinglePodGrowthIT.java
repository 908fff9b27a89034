package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the chart's default server and its clusters continue with each other's volume. */
@Tag("system")
@Tag("release")
class SinglePodGrowthIT {
    private static final String POD = "flomd-0";

    @TempDir
    private Path root;

    @BeforeEach
    void requirePrograms() {
        SystemRequirements.requireNamespaces("curl", "ip", "ss", "sysctl");
    }

    @Test
    void keepsLocksWhenDefaultServerGrowsToThreeNodes() throws IOException {
        try (PodsOnHosts pods = new PodsOnHosts(Chart.render(Chart.DEFAULT), root, Map.of())) {
            assertThat(runOnce(pods, 1)).contains("working");

            pods.upgrade(Chart.renderValues("cluster: {enabled: true}"));
            pods.await("is not participating in its cluster yet", "flomd-2");
            restart(pods);
            pods.addMember("flomd-1");
            pods.addMember("flomd-2");
            pods.awaitClients();
            assertThat(runOnce(pods, 3)).doesNotContain("working");
        }
    }

    /** An upgrade without the release's values makes this change. */
    @Test
    void keepsLocksAndClosesPortWhenOneNodeBecomesDefaultServer() throws IOException {
        RenderedChart oneNode = Chart.renderValues("cluster: {enabled: true, nodes: 1}");
        try (PodsOnHosts pods = new PodsOnHosts(oneNode, root, Map.of())) {
            assertThat(runOnce(pods, 1)).contains("working");
            assertThat(pods.anyHost().run("ss", "-Hltn")).contains(":28016");

            pods.upgrade(Chart.render(Chart.DEFAULT));
            restart(pods);
            pods.awaitClients();
            assertThat(runOnce(pods, 1)).doesNotContain("working");
            assertThat(pods.anyHost().run("ss", "-Hltn").lines())
                    .allMatch(socket -> socket.matches(".*:(28015|8080) .*"));
        }
    }

    private static void restart(PodsOnHosts pods) throws IOException {
        pods.terminate(POD);
        pods.start(POD);
    }

    private static String runOnce(PodsOnHosts pods, int host) {
        return pods.anyHost()
                .run(PodsOnHosts.flom("-a 10.77.0." + host + " --once-per=day --run-id=1 -r /daily", "echo working"));
    }
}
