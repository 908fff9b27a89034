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
 * <p>Each line names a release, one of its recorded files, and the line of that file that no longer holds. A trailing
 * {@code …} matches any text. A line that starts with {@code #} quotes the row of upgrading.md that explains the lines
 * after it.
 */
final class ChangedOnPurpose {
    static final Path FILE = Release.FOLDERS.resolve("changed.txt");

    private static final Path PAGE = Path.of("src/docs/upgrading.md");
    private static final String OPEN = "…";

    private ChangedOnPurpose() {}

    /**
     * Asserts that upgrading.md explains every incompatible difference from a release's recorded file: each line that
     * is now missing, and each added line that breaks callers.
     */
    static void isAll(Release release, String file, Collection<String> missing) {
        List<String> unexplained = new ArrayList<>(missing);
        String prefix = release + " " + file + " ";
        for (String line : lines()) {
            if (line.startsWith(prefix)) {
                String changed = line.substring(prefix.length());
                assertThat(missing).as("%s: '%s' did not change", FILE, line).anyMatch(one -> covers(changed, one));
                unexplained.removeIf(one -> covers(changed, one));
            }
        }
        assertThat(new TreeSet<>(unexplained))
                .as(
                        "'Programs written against an earlier release run': these lines of %s do not hold any more, or (+) are new and break its programs."
                                + " Bring back what was there, beside what is new. What was changed for safety has a row in %s and its lines in %s",
                        release.file(file), PAGE, FILE)
                .isEmpty();
    }

    private static boolean covers(String changed, String line) {
        return changed.endsWith(OPEN)
                ? line.startsWith(changed.substring(0, changed.length() - OPEN.length()))
                : line.equals(changed);
    }

    /** Returns the rows and list items that changed.txt quotes, but that are missing from the pages on upgrading. */
    static List<String> rowsWithoutPage() {
        String page = read(PAGE) + read(PAGE.resolveSibling("upgrading-from-0.x.md"));
        return lines().stream()
                .filter(line -> line.startsWith("# "))
                .map(line -> line.substring(2))
                .filter(row -> !page.contains("\n| " + row + " |") && !page.contains("\n* " + row))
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
