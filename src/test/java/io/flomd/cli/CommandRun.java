package io.flomd.cli;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One run of the command within the tests, with its own home and nothing of this machine's configuration.
 *
 * @param exitStatus what the command would end the JVM with
 * @param out what it said on stdout; the command that it ran speaks to the stdout of the tests instead
 * @param err what it said on stderr
 */
public record CommandRun(int exitStatus, String out, String err) {
    private static final Path NOWHERE = Path.of("/nonexistent");

    public static CommandRun of(String... args) {
        return in(NOWHERE, Map.of(), args);
    }

    /**
     * Runs the command with this environment and this home directory. The directory contains {@code .flom} and, in
     * place of the system's file, {@code flom.conf}.
     */
    public static CommandRun in(Path home, Map<String, String> environment, String... args) {
        return in(home, environment, new ByteArrayOutputStream(), args);
    }

    /** Like the method above, for a test that reads error messages while the command runs. */
    public static CommandRun in(Path home, Map<String, String> environment, ByteArrayOutputStream err, String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CommandContext context = new CommandContext(
                environment,
                home,
                "tester",
                home,
                home.resolve("run"),
                List.of(home.resolve("flom.conf")),
                new Output(out, err),
                false);
        int status = new FlomCommand(context).run(args);
        return new CommandRun(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    /** Removes the lines that name a cause, which the original does not print. */
    CommandRun asTheOriginal() {
        return new CommandRun(exitStatus, out, err.replaceAll("(?m)^flom: .*\n", ""));
    }

    /** The same against a server on this port of loopback, never starting one. */
    static CommandRun at(int port, String... args) {
        return at(port, new ByteArrayOutputStream(), args);
    }

    /** @param err receives stderr while the command runs */
    static CommandRun at(int port, ByteArrayOutputStream err, String... args) {
        List<String> all = new ArrayList<>(List.of("-a", "127.0.0.1", "-p", Integer.toString(port), "-d", "0"));
        all.addAll(List.of(args));
        return in(NOWHERE, Map.of(), err, all.toArray(new String[0]));
    }
}
