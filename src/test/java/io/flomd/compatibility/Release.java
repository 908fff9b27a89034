package io.flomd.compatibility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The recorded interfaces of a release. The files in its folder are written once, with {@code -Drelease=COMMIT}, and
 * never changed.
 *
 * @param commit the first seven digits of the released commit
 */
record Release(String commit) {
    static final Path FOLDERS = Path.of("src/test/resources/api");

    private static final String NEW = System.getProperty("release", "");

    static List<Release> all() {
        try (Stream<Path> folders = Files.list(FOLDERS)) {
            List<Release> releases = new ArrayList<>(folders.filter(Files::isDirectory)
                    .map(folder -> new Release(
                            Objects.requireNonNull(folder.getFileName()).toString()))
                    .toList());
            Release made = new Release(NEW);
            if (!NEW.isEmpty() && !releases.contains(made)) {
                releases.add(made);
            }
            return releases;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Path file(String name) {
        return FOLDERS.resolve(commit).resolve(name);
    }

    /** Returns whether this release is being recorded and does not have the file yet. */
    boolean lacks(String name) {
        return commit.equals(NEW) && Files.notExists(file(name));
    }

    /**
     * Returns the lines of a recorded file. If this release is being recorded and the file does not exist yet, the
     * method first creates it from the lines of the current build.
     */
    List<String> lines(String name, Collection<String> currentLines) {
        try {
            if (lacks(name)) {
                Files.createDirectories(file("."));
                Files.write(file(name), currentLines);
            }
            return Files.readAllLines(file(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return commit;
    }
}
