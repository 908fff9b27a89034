package io.flomd.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A data directory whose changes can fail. The process must have preloaded {@code failing-disk.c}. */
record FailingDisk(Path path) {
    enum Mode {
        /** One call fails with an I/O error. */
        ONCE,
        /** The call and all later ones of its kind fail for lack of space. A write first stores half of its bytes. */
        LASTING,
        /** The process is killed just before the call. */
        CRASH,
        /** All nodes lose power just before the call. */
        POWER_LOSS,
        /**
         * The process is killed just before the call, and all nodes lose power once it has answered again. The new
         * process must not rely on data that it can read but that nobody has synced.
         */
        CRASH_THEN_POWER_LOSS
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
        FailingDisk disk = new FailingDisk(
                Files.createDirectory(Files.createTempDirectory(folder, "").resolve("data.disk")));
        Files.createDirectory(disk.control("synced"));
        return disk;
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

    /** Prevents all further changes, as the death of the process would, and waits for those that have begun. */
    void freeze() throws IOException {
        Files.write(control("dead"), new byte[0]);
    }

    boolean isFrozen() {
        return Files.exists(control("dead"));
    }

    /**
     * Returns a working disk with the files of this one, which no thread of an earlier server can reach. Data that is
     * not synced here is not synced there either.
     */
    FailingDisk copyTo(Path folder) throws IOException {
        FailingDisk copy = in(folder);
        for (Path file : contents()) {
            Path target = copy.path.resolve(path.relativize(file));
            if (Files.isDirectory(file)) {
                Files.createDirectory(target);
            } else {
                Files.copy(file, target);
                Path synced = Files.write(copy.syncedCopyOf(target), syncedContent(file));
                Files.createLink(Path.of(synced + ".link"), target);
            }
        }
        return copy;
    }

    /**
     * Gives each file the content of its last sync, as a power failure does. Files keep their names, even if their
     * directory was not synced. No server may be using the disk.
     */
    void discardUnsyncedData() throws IOException {
        for (Path file : contents()) {
            if (Files.isRegularFile(file)) {
                Files.write(file, syncedContent(file));
            }
        }
    }

    private List<Path> contents() throws IOException {
        try (Stream<Path> all = Files.walk(path)) {
            return all.skip(1).toList();
        }
    }

    private byte[] syncedContent(Path file) throws IOException {
        Path synced = syncedCopyOf(file);
        return Files.exists(synced) ? Files.readAllBytes(synced) : new byte[0];
    }

    private Path syncedCopyOf(Path file) throws IOException {
        return control("synced").resolve(Files.getAttribute(file, "unix:ino").toString());
    }

    private Path control(String name) {
        return Path.of(path + "." + name);
    }
}
