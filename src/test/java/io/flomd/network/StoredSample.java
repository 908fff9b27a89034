package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;

/** Data that a release has stored, as {@code src/test/resources/formats/README.md} describes it. */
record StoredSample(String release, String name) {
    private static final Path FORMATS = Path.of("src/test/resources/formats");
    private static final String ARCHIVE = ".tar.gz";
    /** The samples of these releases have a snapshot unless their name says otherwise. */
    private static final Set<String> SNAPSHOT_BY_DEFAULT = Set.of("b0aaaf1", "7d5adb1");

    static List<StoredSample> all() throws IOException {
        try (Stream<Path> files = Files.walk(FORMATS)) {
            return files.filter(file -> file.toString().endsWith(ARCHIVE))
                    .sorted()
                    .map(FORMATS::relativize)
                    .map(file -> new StoredSample(
                            file.getName(0).toString(),
                            file.getName(1).toString().replace(ARCHIVE, "")))
                    .toList();
        }
    }

    boolean hasSnapshot() {
        return name.endsWith("-snapshot") || (SNAPSHOT_BY_DEFAULT.contains(release) && !name.endsWith("-log"));
    }

    boolean wasStopped() {
        return name.contains("-stopped");
    }

    /** Extracts the data directories, and checks that each has a log, and a snapshot exactly if it should. */
    void extractTo(Path folder) throws IOException {
        Commands.run(List.of("tar", "xzf", FORMATS.resolve(this + ARCHIVE).toString(), "-C", folder.toString()));
        assertThat(find(folder, "node")).as("the nodes of %s", this).hasSize(name.startsWith("three") ? 3 : 1);
        for (Path record : find(folder, "node")) {
            Path directory = record.getParent();
            assertThat(find(directory, "log_.+")).as("the log of %s", this).isNotEmpty();
            assertThat(!find(directory, "snapshot\\.\\d+_\\d+").isEmpty())
                    .as("whether %s has a snapshot in %s", this, directory)
                    .isEqualTo(hasSnapshot());
        }
    }

    private static List<Path> find(Path folder, String namePattern) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.getFileName().toString().matches(namePattern))
                    .toList();
        }
    }

    /** Returns what the release has answered while it stored the data. */
    Properties expected() throws IOException {
        Properties expected = new Properties();
        try (Reader in = Files.newBufferedReader(FORMATS.resolve(this + ".expected"))) {
            expected.load(in);
        }
        return expected;
    }

    @Override
    public String toString() {
        return release + "/" + name;
    }
}
