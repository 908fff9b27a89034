package io.flomd.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Reads the project's version from pom.xml, which is the only place where the version is set by hand. */
final class ProjectVersion {
    private ProjectVersion() {}

    static String read() throws IOException {
        return Pattern.compile("<artifactId>flomd</artifactId>\\s*<version>([^<]+)<")
                .matcher(Files.readString(Path.of("pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
