package io.flomd.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Writes and runs shell scripts that call the {@code flom} script against a test server.
 *
 * @param folder the working directory and home directory
 * @param port the server's loopback port
 */
record FlomScript(Path folder, int port) {
    static final Path PATH = Path.of("src/main/scripts/flom").toAbsolutePath();

    private static final int LIMIT_SECONDS = 60;

    /**
     * Returns the first lines of each test script. They define a shell function {@code flom} that replaces the shell
     * with the flom script, so that the test can signal that script directly.
     */
    private String preamble() {
        return "export HOME='" + folder + "' FLOM_JAR='"
                + Path.of("target", "flom.jar").toAbsolutePath()
                + "' JAVA_HOME='" + System.getProperty("java.home") + "'\n"
                + "flom() { exec '" + PATH + "' -a 127.0.0.1 -p " + port
                + " -d 0 \"$@\"; }\n";
    }

    /** Writes a script and returns its path. */
    Path write(String name, String... lines) throws IOException {
        return Files.writeString(folder.resolve(name), preamble() + String.join("\n", lines) + "\n");
    }

    /** Starts a shell with these lines. Its output goes to the files {@code out} and {@code err}. */
    Process start(String... lines) throws IOException {
        // Restore the default signal handling. Child processes of a JVM have QUIT blocked, and they ignore INT if the
        // build runs in the background.
        return new ProcessBuilder(
                        "env", "--default-signal", "sh", write("test.sh", lines).toString())
                .directory(folder.toFile())
                .redirectOutput(folder.resolve("out").toFile())
                .redirectError(folder.resolve("err").toFile())
                .start();
    }

    /** Runs a shell with these lines and waits for it to exit. */
    CommandRun run(String... lines) throws IOException, InterruptedException {
        return await(start(lines));
    }

    CommandRun await(Process process) throws IOException, InterruptedException {
        if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("no end within " + LIMIT_SECONDS + " s; it said: " + err());
        }
        return new CommandRun(process.exitValue(), Files.readString(folder.resolve("out")), err());
    }

    private String err() throws IOException {
        return Files.readString(folder.resolve("err"));
    }
}
