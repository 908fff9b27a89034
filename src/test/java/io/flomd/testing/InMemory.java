package io.flomd.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipFile;

/** Selects memory for the servers of tests and benchmarks that state no data directory. */
public final class InMemory {
    private static final String STORAGE_CLASS = "io/flomd/config/settings/Storage.class";

    private InMemory() {}

    /** Completes a command line that contains {@code -jar} and the service's jar. */
    public static List<String> unlessStored(List<String> command) {
        return unlessStored(Path.of(command.get(command.indexOf("-jar") + 1)), command);
    }

    /** Completes a command line that starts this jar. Releases before 2.0.0 need no setting, and would reject it. */
    public static List<String> unlessStored(Path jar, List<String> command) {
        List<String> whole = new ArrayList<>(command);
        if (command.stream().noneMatch(word -> word.startsWith("--flom.cluster.data-directory=")) && hasSetting(jar)) {
            whole.add("--flom.cluster.storage=memory");
        }
        return whole;
    }

    private static boolean hasSetting(Path jar) {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().anyMatch(entry -> entry.getName().endsWith(STORAGE_CLASS));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
