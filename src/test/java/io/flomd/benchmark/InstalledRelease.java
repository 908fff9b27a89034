package io.flomd.benchmark;

import io.flomd.testing.InMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/**
 * A build of flomd, installed as its Debian package installs it: with its own scripts and a class archive.
 *
 * @param jar the build's {@code target/flomd.jar}
 * @param home directory of the installation
 */
record InstalledRelease(Path jar, Path home) {
    static InstalledRelease of(Path jar, Path home) throws IOException, InterruptedException {
        FileSystemUtils.copyRecursively(jar.resolveSibling("packages/flomd/usr/share/flomd"), home);
        for (String script : List.of("flomd", "flomd-archive")) {
            if (!home.resolve("bin").resolve(script).toFile().setExecutable(true)) {
                throw new IOException(home + " has no script " + script);
            }
        }
        ProcessBuilder archive =
                new ProcessBuilder(home.resolve("bin/flomd-archive").toString());
        if (archive.inheritIO().start().waitFor() != 0) {
            throw new IOException("no class archive was made for " + jar);
        }
        return new InstalledRelease(jar.toAbsolutePath(), home);
    }

    /** Starts the service through its script. */
    Process startInstalled(int lockPort, int httpPort, String... settings) throws IOException {
        return startService(List.of(home.resolve("bin/flomd").toString()), lockPort, httpPort, settings);
    }

    /** Starts the service with {@code java -jar} and no options. */
    Process startJar(int lockPort, int httpPort) throws IOException {
        return startService(List.of("java", "-jar", jar.toString()), lockPort, httpPort);
    }

    /**
     * Starts {@code flom} with an unused port, so that it has to start a server itself. The command that flom runs
     * prints one line.
     */
    Process startFlom(int lockPort) throws IOException {
        String flom = jar.resolveSibling("flom.jar").toString();
        return new ProcessBuilder(
                        "java", "-jar", flom, "-a", "127.0.0.1", "-p", "" + lockPort, "-d", "200", "--", "echo")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Returns the command line that starts the service through its script. */
    List<String> command(int lockPort, int httpPort) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "-C",
                workingDirectory().toString(),
                home.resolve("bin/flomd").toString()));
        command.addAll(portSettings(lockPort, httpPort));
        return command;
    }

    private static List<String> portSettings(int lockPort, int httpPort) {
        return List.of(
                "--flom.daemon.unicast-port=" + lockPort,
                "--flom.daemon.multicast-port=0",
                "--flom.admin.token-directory=",
                "--server.port=" + httpPort);
    }

    private Path workingDirectory() throws IOException {
        return Files.createDirectories(home.resolve("work"));
    }

    private Process startService(List<String> launcher, int lockPort, int httpPort, String... settings)
            throws IOException {
        List<String> command = new ArrayList<>(launcher);
        command.addAll(portSettings(lockPort, httpPort));
        command.addAll(List.of(settings));
        return new ProcessBuilder(InMemory.unlessStored(jar, command))
                .directory(workingDirectory().toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve(lockPort + ".log").toFile())
                .start();
    }
}
