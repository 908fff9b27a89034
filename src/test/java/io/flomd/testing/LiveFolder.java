package io.flomd.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Reads a folder in which another program is concurrently creating and deleting files. */
public final class LiveFolder {
    private LiveFolder() {}

    /** Returns all files and folders below the given folder. */
    public static List<Path> all(Path folder) {
        while (true) {
            try (Stream<Path> found = Files.walk(folder)) {
                return found.toList();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (UncheckedIOException e) {
                if (!(e.getCause() instanceof NoSuchFileException)) {
                    throw e;
                }
            }
        }
    }
}
