package io.flomd.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Compares the output of the code with a file in the repository. {@code -Dgolden=write} rewrites all such files. */
public final class GoldenFiles {
    private static final boolean WRITE = "write".equals(System.getProperty("golden"));

    private GoldenFiles() {}

    /** Asserts that the file contains exactly this text. */
    public static void check(Path file, String text) throws IOException {
        if (WRITE) {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.writeString(file, text);
        }
        assertThat(file).as("-Dgolden=write creates the file").exists();
        assertThat(Files.readString(file))
                .as("%s (-Dgolden=write rewrites it)", file)
                .isEqualTo(text);
    }

    /**
     * Replays a recording of random input. With {@code -Dgolden=write}, the recording is replaced only if it is missing
     * or its replay fails. An old recording that still passes is kept, because it proves that the behavior has not
     * changed.
     */
    public static void checkRecording(Step replay, Step record) throws IOException {
        try {
            replay.run();
        } catch (AssertionError | NoSuchFileException e) {
            if (!WRITE) {
                throw e;
            }
            record.run();
            replay.run();
        }
    }

    /** An action that reads or writes a golden file. */
    @FunctionalInterface
    public interface Step {
        void run() throws IOException;
    }
}
