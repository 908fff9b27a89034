package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.Jvm;
import io.flomd.testing.ProcessTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs Maven in a child process. */
final class MavenBuild {
    private static final int LIMIT_MINUTES = 30;

    private final Process process;
    private final Path log;

    private MavenBuild(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /**
     * Starts the same Maven installation that runs this test.
     *
     * @param folder the folder that contains pom.xml
     * @param umask the umask of the process, such as {@code 022}
     */
    static MavenBuild start(Path folder, String umask, Map<String, String> environment, String... arguments)
            throws IOException {
        Path log = folder.resolve("build.log");
        String maven =
                Path.of(System.getProperty("flomd.maven.home"), "bin", "mvn").toString();
        List<String> command =
                new ArrayList<>(List.of("sh", "-c", "umask " + umask + "; exec \"$@\"", "sh", maven, "-B", "-ntp"));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putIfAbsent("MAVEN_OPTS", String.join(" ", Jvm.SHORT_LIVED));
        builder.environment().putAll(environment);
        return new MavenBuild(builder.start(), log);
    }

    /** Runs Maven and asserts that the build succeeds. */
    static void run(Path folder, String... arguments) throws IOException, InterruptedException {
        MavenBuild build = start(folder, "022", Map.of(), arguments);
        try {
            build.await();
        } finally {
            build.close();
        }
    }

    /** Waits for the build and asserts that it succeeds. */
    void await() throws IOException, InterruptedException {
        boolean ended = process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES);
        if (!ended) {
            close();
        }
        String output = Files.readString(log);
        assertThat(ended)
                .as("Maven finished within %d minutes:%n%s", LIMIT_MINUTES, output)
                .isTrue();
        assertThat(process.exitValue()).as("exit status of Maven:%n%s", output).isZero();
    }

    /** Kills the build if it is still running. */
    void close() {
        ProcessTrees.kill(process);
    }

    /** Copies the files that are needed to build flomd, without the .git folder. */
    static Path copySource(Path folder) throws IOException {
        Path project = Path.of("").toAbsolutePath();
        for (String part :
                List.of("pom.xml", "application.yml", "LICENSE", ".mvn", "src/main", "src/build", "src/libraries")) {
            copy(project.resolve(part), folder.resolve(part));
        }
        return folder;
    }

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.createDirectories(target.getParent());
                    Files.copy(file, target);
                }
            }
        }
    }

    /** Creates a local Maven repository that links to everything in the real one except flomd's own artifacts. */
    static Path repositoryWithoutFlomd(Path folder) throws IOException {
        Path real = Path.of(System.getProperty("flomd.maven.repository"));
        link(real, folder, "io");
        link(real.resolve("io"), folder.resolve("io"), "flomd");
        return folder;
    }

    private static void link(Path real, Path folder, String except) throws IOException {
        Files.createDirectories(folder);
        try (Stream<Path> children = Files.list(real)) {
            for (Path child : children.toList()) {
                String name = child.getFileName().toString();
                if (!name.equals(except)) {
                    Files.createSymbolicLink(folder.resolve(name), child);
                }
            }
        }
    }
}
