package io.flomd.web.credential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class NamedClientsTest {
    private static final String OLD = "0123456789abcdef";
    private static final String NEW = "fedcba9876543210";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsFileSavedOnWindows(String encoding) throws IOException {
        String text = "\ufeff# Clients\r\n\r\nshop\t" + OLD + " \r\nshop " + NEW + " # The next token";
        try (NamedClients clients = new NamedClients(Files.write(folder.resolve("clients"), text.getBytes(encoding)))) {
            assertThat(clients.nameOf(OLD)).isEqualTo("shop");
            assertThat(clients.nameOf(NEW)).isEqualTo("shop");
            assertThat(clients.nameOf(OLD + "x")).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {NEW, "cron short", "cron=" + NEW, "cron \"" + NEW + "\"", "cron " + OLD})
    void skipsInvalidLineAtStartWithoutRevealingTokens(String line, CapturedOutput output) throws IOException {
        Path file = write("shop " + OLD + "\n" + line);
        NamedClients.requireReadable(file);
        try (NamedClients clients = new NamedClients(file)) {
            assertThat(clients.nameOf(OLD)).isEqualTo("shop");
            assertThat(clients.nameOf(NEW)).isNull();
        }
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(output).contains(file + ": line 2 "));
        assertThat(output).doesNotContain(OLD, NEW);
    }

    @Test
    void limitsSizeOfFile() throws IOException {
        NamedClients.requireReadable(write("#".repeat(NamedClients.MAX_BYTES)));
        Path file = write("#".repeat(NamedClients.MAX_BYTES + 1));
        assertThatThrownBy(() -> NamedClients.requireReadable(file)).hasMessageContaining("more than 1048576 bytes");
    }

    @Test
    void revokesRemovedTokenEvenIfAnotherLineIsInvalid() throws IOException {
        try (NamedClients clients = new NamedClients(write("shop " + OLD))) {
            write("mistake\ncron " + NEW);
            clients.reload();
            assertThat(clients.nameOf(OLD)).isNull();
            assertThat(clients.nameOf(NEW)).isEqualTo("cron");
        }
    }

    private Path write(String text) throws IOException {
        return Files.writeString(folder.resolve("clients"), text);
    }
}
