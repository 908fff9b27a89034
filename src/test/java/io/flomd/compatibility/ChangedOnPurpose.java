package io.flomd.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * The deliberate breaking changes, as listed in {@code changed.txt}.
 *
 * <p>Each line names the recorded release, one of its recorded files, and the line of that file that no longer holds. A
 * trailing {@code …} matches any text. A line that starts with {@code #} quotes the row of upgrading.md that explains
 * the lines after it.
 */
final class ChangedOnPurpose {
    static final Path FILE = Release.FOLDERS.resolve("changed.txt");

    private static final Path PAGE = Path.of("src/docs/upgrading.md");
    private static final String OPEN = "…";

    private ChangedOnPurpose() {}

    /**
     * Asserts that upgrading.md explains every incompatible difference from the release's recorded file: each line that
     * is now missing, and each added line that breaks callers.
     */
    static void isAll(String file, Collection<String> missing) {
        List<String> unexplained = new ArrayList<>(missing);
        String prefix = Release.COMMIT + " " + file + " ";
        for (String line : lines()) {
            if (line.startsWith(prefix)) {
                String changed = line.substring(prefix.length());
                assertThat(missing).as("%s: '%s' did not change", FILE, line).anyMatch(one -> covers(changed, one));
                unexplained.removeIf(one -> covers(changed, one));
            }
        }
        assertThat(new TreeSet<>(unexplained))
                .as(
                        "These lines of %s no longer hold, or (+) are new and break programs of that release."
                                + " Restore them, or give the change a row in %s and list its lines in %s",
                        Release.file(file), PAGE, FILE)
                .isEmpty();
    }

    private static boolean covers(String changed, String line) {
        return changed.endsWith(OPEN)
                ? line.startsWith(changed.substring(0, changed.length() - OPEN.length()))
                : line.equals(changed);
    }

    /** Returns the rows that changed.txt quotes, but that are missing from upgrading.md. */
    static List<String> rowsWithoutPage() {
        String page = read(PAGE);
        return lines().stream()
                .filter(line -> line.startsWith("# "))
                .map(line -> line.substring(2))
                .filter(row -> !page.contains("\n| " + row + " |"))
                .toList();
    }

    private static List<String> lines() {
        return read(FILE).lines().toList();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
