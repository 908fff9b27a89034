package io.flomd.config;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/**
 * The version of the running program.
 *
 * @param version the release number, or {@code unpacked} if the program does not run from a jar
 * @param commit the first seven characters of the Git commit ID, or {@code unknown} if it was built outside a
 *     repository
 */
record BuildInfo(String version, String commit) {
    static BuildInfo read() throws IOException {
        Properties git = new Properties();
        try (InputStream file = BuildInfo.class.getResourceAsStream("/git.properties")) {
            if (file != null) {
                git.load(file);
            }
        }
        String version = BuildInfo.class.getPackage().getImplementationVersion();
        String commit = git.getProperty("git.commit.id.full", "unknown");
        return new BuildInfo(version == null ? "unpacked" : version, "%.7s".formatted(commit));
    }
}
