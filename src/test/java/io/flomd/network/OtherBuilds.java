package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.ChangedSource;
import io.flomd.testing.ChangedSource.Change;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Provides builds of the service other than the current one. A build is represented by the arguments of {@code java}
 * that precede the service's own arguments.
 */
public final class OtherBuilds {
    private static final String MANIFEST = "META-INF/MANIFEST.MF";
    private static final String BUILD_LIMIT = "15m";
    /** The script's exit status if the commit is missing, as in a shallow clone. */
    private static final int NO_SUCH_COMMIT = 2;

    private OtherBuilds() {}

    /**
     * Returns the build of an earlier commit. It is built from the Git history on first use and cached in
     * {@code target}.
     */
    static List<String> earlier(String commit) {
        return run(earlierJar(commit));
    }

    /** Returns the sources of an earlier commit, with its jars in {@code target}. */
    public static Path earlierCheckout(String commit) {
        return earlierJar(commit).resolveSibling("checkout");
    }

    /** Returns a Debian package of an earlier commit, such as {@code flomd.deb}. */
    public static Path earlierPackage(String commit, String name) {
        return earlierJar(commit).resolveSibling("checkout/target").resolve(name);
    }

    private static Path earlierJar(String commit) {
        SystemRequirements.requirePrograms("git", "flock", "timeout");
        List<String> command = new ArrayList<>(List.of("timeout", BUILD_LIMIT, "env"));
        command.add("JAVA_HOME=" + System.getProperty("java.home"));
        pass("flomd.maven.home", "MAVEN_HOME", command);
        pass("flomd.maven.repository", "MAVEN_REPOSITORY", command);
        command.addAll(List.of("src/test/scripts/earlier-release.sh", commit));
        Commands.Result made = Commands.attempt(command);
        if (made.status() == NO_SUCH_COMMIT) {
            SystemRequirements.refuse(made.output().strip());
        }
        assertThat(made.status()).as(made.output()).isZero();
        return Path.of(made.output().strip());
    }

    /** If Maven has set the system property, passes its value to the script in an environment variable. */
    private static void pass(String property, String variable, List<String> command) {
        String value = System.getProperty(property);
        if (value != null) {
            command.add(variable + "=" + value);
        }
    }

    /**
     * Returns the current build with changes to its source code.
     *
     * @param name the name of the new jar, which is written next to the current one and replaces an existing jar of
     *     that name
     * @param version the version that the build reports
     */
    static List<String> changed(String name, String version, List<Change> changes) {
        Path present = PackagedService.jar();
        try {
            Path jar = Files.copy(present, present.resolveSibling(name + ".jar"), StandardCopyOption.REPLACE_EXISTING);
            try (FileSystem inside = FileSystems.newFileSystem(jar)) {
                for (Map.Entry<String, byte[]> made :
                        new ChangedSource(changes).classes().entrySet()) {
                    Files.write(inside.getPath(made.getKey().replace('.', '/') + ".class"), made.getValue());
                }
                Path manifest = inside.getPath(MANIFEST);
                Files.writeString(
                        manifest,
                        Files.readString(manifest).replaceFirst("(?m)^(Implementation-Version: ).*$", "$1" + version));
            }
            return run(jar);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> run(Path jar) {
        // Ignore the application.yml in the working directory, which belongs to the current build.
        return List.of("-Dspring.config.location=classpath:/application.yml", "-jar", jar.toString());
    }
}
