package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MachineIdTest {
    @ParameterizedTest
    @CsvSource({
        "0123456789abcdef0123456789abcdef, true",
        "0123456789abcdef0123456789abcde, false",
        "0123456789abcdef0123456789abcdeF, false",
        "0123456789abcdef0123456789abcdeg, false",
        "uninitialized, false"
    })
    void acceptsOnly32LowerCaseHexDigits(String text, boolean isId, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("machine-id"), text + "\n");
        assertThat(MachineId.readFile(file)).isEqualTo(isId ? text : null);
    }
}
