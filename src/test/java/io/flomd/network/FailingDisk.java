package io.flomd.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/** A data directory whose changes can fail. The process must have preloaded {@code failing-disk.c}. */
record FailingDisk(Path path) {
    enum Mode {
        /** One call fails with an I/O error. */
        ONCE,
        /** The call and all later ones of its kind fail for lack of space. A write first stores half of its bytes. */
        LASTING,
        /** The process is killed just before the call. */
        CRASH
    }

    /**
     * A failure of one call.
     *
     * @param occurrence which occurrence of the step fails, counted from 1
     * @param step the kind of call and its file, as {@link FailingDisk#steps} lists them
     */
    record Fault(Mode mode, int occurrence, String step) {
        /** Only lists the steps. */
        static final Fault NONE = new Fault(Mode.ONCE, 0, "nothing");

        @Override
        public String toString() {
            return mode + " " + occurrence + " " + step;
        }
    }

    static FailingDisk in(Path folder) throws IOException {
        return new FailingDisk(
                Files.createDirectory(Files.createTempDirectory(folder, "").resolve("data.disk")));
    }

    void arm(Fault fault) throws IOException {
        Files.createSymbolicLink(control("fault"), Path.of(fault.toString()));
    }

    void repair() throws IOException {
        Files.deleteIfExists(control("fault"));
    }

    /** Returns the calls that were made while a fault was armed. */
    List<String> steps() throws IOException {
        return Files.readAllLines(control("steps"));
    }

    boolean hasFailed() {
        return Files.exists(control("struck"));
    }

    /** Prevents all further changes, as the death of the process would. */
    void freeze() throws IOException {
        Files.write(control("dead"), new byte[0]);
    }

    boolean isFrozen() {
        return Files.exists(control("dead"));
    }

    /** Returns a working disk with the same files, which no thread of an earlier server can reach. */
    FailingDisk copyTo(Path folder) throws IOException {
        FailingDisk copy = in(folder);
        FileSystemUtils.copyRecursively(path, copy.path);
        return copy;
    }

    private Path control(String name) {
        return Path.of(path + "." + name);
    }
}
