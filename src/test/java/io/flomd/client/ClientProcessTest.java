package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.SystemRequirements;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the process description has user, host, program and process id, but no arguments. */
class ClientProcessTest {
    @ParameterizedTest
    @CsvSource({
        "com.example.Report --password=secret, com.example.Report",
        "/opt/app/report.jar secret, report.jar",
        "reports/com.example.Report secret, com.example.Report",
        "C:\\app\\report.jar, report.jar",
        "' ', java",
        ", java"
    })
    void derivesProgramNameFromMainClassOrJar(String javaCommand, String program) {
        assertThat(ClientProcess.programOf(javaCommand)).isEqualTo(program);
    }

    @Test
    void describesProcessByUserHostProgramAndPid() {
        SystemRequirements.requireProc();
        assertThat(ClientProcess.running("nightly report"))
                .matches("[^ ]+@[^ ]+ nightly_report\\["
                        + ProcessHandle.current().pid() + "]");
    }

    @Test
    void disablesProcessDescriptionTogetherWithFencingTokens() {
        SystemRequirements.requireProc();
        ServerAddress server = new ServerAddress.Tcp("127.0.0.1", 1);
        assertThat(ClientSettings.builder(server).withoutTokens().build().process())
                .isNull();
        assertThat(ClientSettings.of(server).process()).contains("@");
    }
}
