package io.flomd.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.SystemRequirements;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListeningUserTest {
    @BeforeAll
    static void requireProc() {
        SystemRequirements.requireProc();
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, 127.0.0.1", "0.0.0.0, 127.0.0.1", "0.0.0.0, 127.0.0.2"})
    void returnsUserOfListeningProcess(String listening, String asked) throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getByName(listening))) {
            assertThat(ListeningUser.at(InetAddress.getByName(asked), listener.getLocalPort()))
                    .isEqualTo(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
        }
    }

    @Test
    void findsNoUserWhenNoProcessListensOnAddress() throws Exception {
        ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        int port = listener.getLocalPort();
        try (listener) {
            assertThat(ListeningUser.at(InetAddress.getByName("127.0.0.2"), port))
                    .isNull();
        }
        assertThat(ListeningUser.at(InetAddress.getLoopbackAddress(), port)).isNull();
    }
}
