package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.RunningProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A small file system in memory that a test can fill. */
final class SmallDisk implements AutoCloseable {
    private final Path directory;

    SmallDisk(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        run("mount", "-t", "tmpfs", "-o", "size=128m,mode=700", "flomd-test", directory.toString());
    }

    /** Takes all space that is free now, as another program would. */
    void fill() throws IOException {
        long free = Files.getFileStore(directory).getUsableSpace();
        if (free > 0) {
            long taken = Files.exists(filler()) ? Files.size(filler()) : 0;
            run("fallocate", "-l", Long.toString(taken + free), filler().toString());
        }
    }

    void free() throws IOException {
        Files.delete(filler());
    }

    private Path filler() {
        return directory.resolve("filler");
    }

    private static void run(String... command) {
        try (RunningProcess process = RunningProcess.start(command[0], List.of(command))) {
            assertThat(process.awaitEnd(Job.START_LIMIT)).as(process::text).isZero();
        }
    }

    @Override
    public void close() {
        run("umount", "--lazy", directory.toString());
    }
}
