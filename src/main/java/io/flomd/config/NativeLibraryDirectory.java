package io.flomd.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Chooses the directory to which Netty briefly copies its native library. Unix domain sockets and the reports to
 * systemd need that library, but it cannot be loaded from a temporary directory that is mounted {@code noexec} or is
 * full.
 */
public final class NativeLibraryDirectory {
    private static final String PROPERTY = "io.netty.native.workdir";

    /** An upper bound for the size of the library. */
    private static final int LIBRARY_BYTES = 256 * 1024;

    private NativeLibraryDirectory() {}

    /** Selects the first usable directory, unless an administrator has named one. Call this before Netty is loaded. */
    public static void choose() {
        if (System.getProperty(PROPERTY) == null && "Linux".equals(System.getProperty("os.name"))) {
            Stream.of(
                            System.getProperty("io.netty.tmpdir"),
                            System.getProperty("java.io.tmpdir"),
                            System.getenv("RUNTIME_DIRECTORY"),
                            System.getenv("XDG_RUNTIME_DIR"),
                            "/var/tmp",
                            System.getenv("STATE_DIRECTORY"),
                            System.getenv("HOME"))
                    .filter(Objects::nonNull)
                    .filter(NativeLibraryDirectory::isUsable)
                    .findFirst()
                    .ifPresent(directory -> System.setProperty(PROPERTY, directory));
        }
    }

    private static boolean isUsable(String directory) {
        try {
            Path probe = Files.createTempFile(Path.of(directory), "flomd-", ".probe");
            try {
                Files.write(probe, new byte[LIBRARY_BYTES]);
                // On a noexec mount, a file is not executable whatever its permissions are.
                return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
            } finally {
                Files.delete(probe);
            }
        } catch (IOException | InvalidPathException unusable) {
            return false;
        }
    }
}
