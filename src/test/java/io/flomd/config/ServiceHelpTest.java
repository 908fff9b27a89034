package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.config.settings.FlomKey;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceHelpTest {
    @ParameterizedTest
    @ValueSource(strings = {"--help", "-h"})
    void helpTextMentionsOnlyExistingSettings(String word) throws IOException {
        assertThat(ServiceHelp.answerTo("--server.port=0", word))
                .startsWith("Usage: ")
                .satisfies(help -> assertThat(help.lines().filter(line -> line.startsWith("  --flom.")))
                        .hasSize(3)
                        .allSatisfy(line ->
                                assertThat(FlomKey.ALL).anyMatch(key -> line.startsWith("  --" + key.name() + "="))));
    }

    @Test
    void versionOptionPrintsVersionAndCommit() throws IOException {
        assertThat(ServiceHelp.answerTo("--version")).matches("flomd \\S+ \\(commit ([0-9a-f]{7}|unknown)\\)\n");
    }

    @Test
    void producesNoTextWhenNeitherHelpNorVersionIsRequested() throws IOException {
        assertThat(ServiceHelp.answerTo("--flom.daemon.unicast-port=1", "help")).isNull();
    }
}
