package io.flomd.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Compares the output of the code with a file in the repository. {@code -Dgolden=write} rewrites all such files, except
 * for recordings.
 */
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
     * Asserts that replaying a recording gives the results that it contains. {@code -Dgolden=write} creates a missing
     * recording, but never replaces one, because it may be the only record of what a release does.
     *
     * @param replay returns the given lines with the results of the current code
     * @param input generates the lines of a new recording
     */
    public static void checkRecording(Path file, UnaryOperator<List<String>> replay, Supplier<List<String>> input)
            throws IOException {
        if (WRITE && !Files.exists(file)) {
            Files.write(file, replay.apply(input.get()));
        }
        assertThat(file).as("-Dgolden=write creates the recording").exists();
        List<String> stored = Files.readAllLines(file);
        int line = Arrays.mismatch(stored.toArray(), replay.apply(stored).toArray());
        if (line >= 0) {
            throw new AssertionError(file + " has another result in line " + (line + 1)
                    + ", so nodes of two releases would diverge. Make the change at a new table level. If this table level"
                    + " is in no release yet, delete the file and record it again with -Dgolden=write.");
        }
    }
}
