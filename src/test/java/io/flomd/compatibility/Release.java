package io.flomd.compatibility;

import io.flomd.testing.Releases;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The recorded interfaces of the latest release. The files in its folder are written once, with
 * {@code -Drelease=COMMIT}, and never changed.
 */
public final class Release {
    static final Path FOLDERS = Path.of("src/test/resources/api");

    /** The first seven digits of the released commit. */
    static final String COMMIT = System.getProperty("release", Releases.LATEST);

    private static final boolean IS_BEING_RECORDED = System.getProperty("release") != null;

    /** A program that was compiled against the release's client library, and what it printed with that release. */
    public record Program(String name, String output) {
        /** Returns the command that runs the program with this library against a server on this host. */
        public List<String> command(Path library, int port) {
            return List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    file("programs.jar") + ":" + library,
                    name,
                    "127.0.0.1",
                    Integer.toString(port));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private Release() {}

    static Path file(String name) {
        return FOLDERS.resolve(COMMIT).resolve(name);
    }

    /** Returns the programs that src/test/scripts/released-programs.sh has compiled and run. */
    public static List<Program> programs() throws IOException {
        return Stream.of(Files.readString(file("programs.txt")).split("(?m)^# "))
                .skip(1)
                .map(part -> part.split("\n", 2))
                .map(part -> new Program(part[0], part[1]))
                .toList();
    }

    /**
     * Returns a recorded file. If the release is being recorded and the file does not exist yet, the method first
     * creates it from the lines of the current build.
     */
    static Path recorded(String name, Collection<String> currentLines) {
        try {
            if (IS_BEING_RECORDED && Files.notExists(file(name))) {
                Files.createDirectories(file("."));
                Files.write(file(name), currentLines);
            }
            return file(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the release's default settings. */
    static Path settings() throws IOException {
        return recorded("application.yml", Files.readAllLines(Path.of("application.yml")));
    }
}
