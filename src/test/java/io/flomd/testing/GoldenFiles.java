package io.flomd.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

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
        // Reports only the first different line, because these files are long.
        String[] stored = Files.readString(file).split("\n", -1);
        String[] generated = text.split("\n", -1);
        int line = Arrays.mismatch(stored, generated);
        if (line >= 0) {
            throw new AssertionError(String.format(
                    "%s differs in line %d (-Dgolden=write rewrites it)%nin the file: %s%ngenerated:   %s",
                    file, line + 1, lineOf(stored, line), lineOf(generated, line)));
        }
    }

    private static String lineOf(String[] lines, int index) {
        return index < lines.length ? lines[index] : "(end of file)";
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
