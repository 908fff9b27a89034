package io.flomd.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFileTest {
    @TempDir
    private Path root;

    @Test
    void readsSnapshotBackAndDetectsCorruption() throws IOException {
        Path file = root.resolve("snapshot");
        List<byte[]> segments = List.of(new byte[] {1, 2, 3}, new byte[100_000], new byte[] {4});
        SnapshotFile.write(file, segments.iterator(), () -> false);
        assertThat(read(file)).containsExactlyElementsOf(segments);
        byte[] whole = Files.readAllBytes(file);
        for (int at = 0; at < whole.length; at += 997) {
            byte[] damaged = whole.clone();
            damaged[at] ^= 1;
            Files.write(file, damaged);
            assertThatThrownBy(() -> read(file)).hasStackTraceContaining("is damaged at offset");
        }
        Files.write(file, Arrays.copyOf(whole, whole.length - 3));
        assertThatThrownBy(() -> read(file)).isInstanceOf(UncheckedIOException.class);
    }

    private static List<byte[]> read(Path file) throws IOException {
        List<byte[]> read = new ArrayList<>();
        try (SnapshotFile segments = SnapshotFile.open(file)) {
            segments.forEachRemaining(read::add);
        }
        return read;
    }
}
