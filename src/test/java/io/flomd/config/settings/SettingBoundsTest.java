package io.flomd.config.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.config.StartTest;
import io.flomd.observability.LockServiceHealth;
import io.flomd.testing.SystemRequirements;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Starts the server with every setting at its minimum and at its maximum. The server must either become ready or
 * explain in one line why it cannot.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class SettingBoundsTest {
    private static final Pattern RANGE = Pattern.compile("(?:auto, or )?(-?\\d\\w*) to (\\d\\w*)");
    private static final String CLUSTER = "flom.cluster";
    /**
     * The sections of settings that get their own server start. Cluster settings need a cluster node, and the lowest
     * logging limits could hide errors in other settings.
     */
    private static final Set<String> SEPARATE_SECTIONS = Set.of(CLUSTER, "flom.logging");

    /**
     * Extreme values that the server may refuse. Port 1 requires root, and the two intervals require a longer node
     * lease than the default.
     */
    private static final Set<String> MAY_BE_REFUSED =
            Set.of("--flom.cluster.port=1", "--flom.cluster.renew-interval=1m", "--flom.cluster.election-timeout=1m");

    @TempDir
    private Path directory;

    /**
     * Returns one list of settings for each server start: one with all minimum values, and one with all maximum values.
     * A value that the server may refuse gets a separate start.
     */
    static Stream<List<String>> extremeValues() {
        Map<String, List<String>> together = new LinkedHashMap<>();
        for (FlomKey key : FlomKey.ALL) {
            Matcher range = RANGE.matcher(key.allowed());
            for (int end = 1; range.matches() && end <= 2; end++) {
                String argument = "--" + key.name() + "=" + range.group(end);
                String start = SEPARATE_SECTIONS.contains(key.section().toString())
                        ? key.section().toString()
                        : "";
                together.computeIfAbsent(
                                MAY_BE_REFUSED.contains(argument) ? argument : start + end, unused -> new ArrayList<>())
                        .add(argument);
            }
        }
        return together.values().stream();
    }

    @ParameterizedTest
    @MethodSource("extremeValues")
    void serverStartsOrFailsCleanlyWithExtremeValueOfEachSetting(List<String> settings, CapturedOutput output) {
        SystemRequirements.requireInterfaceLo();
        List<String> arguments = new ArrayList<>(settings);
        arguments.add("--flom.network.network-interface=lo");
        if (settings.get(0).startsWith("--" + CLUSTER)) {
            // flom.cluster.port applies only to members that do not specify a port.
            String port = settings.get(0).startsWith("--flom.cluster.port=") ? "" : ":28916";
            arguments.add("--flom.cluster.members=n1=127.0.0.1" + port);
            arguments.add("--flom.cluster.node=n1");
            arguments.add("--flom.cluster.data-directory=" + directory);
        } else {
            arguments.add("--flom.cluster.storage=memory");
        }
        try (ConfigurableApplicationContext context = StartTest.start(arguments.toArray(String[]::new))) {
            LockServiceHealth health = context.getBean(LockServiceHealth.class);
            await().atMost(Duration.ofMinutes(1)).until(() -> health.status().isReady());
        } catch (RuntimeException e) {
            assertThat(MAY_BE_REFUSED).as(e.toString()).containsAll(settings);
            assertThat(output.getOut().lines()).anyMatch(line -> line.startsWith(CLUSTER));
        }
        assertThat(output.getOut()).doesNotContain("\tat ");
    }
}
