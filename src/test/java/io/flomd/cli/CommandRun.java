package io.flomd.cli;

import io.flomd.cli.terminal.CommandContext;
import io.flomd.cli.terminal.Output;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One in-process run of flom, isolated from this machine's configuration.
 *
 * @param exitStatus the status with which flom would exit
 * @param out what flom printed on stdout; the locked command prints to the test JVM's stdout instead
 * @param err what flom printed on stderr
 */
public record CommandRun(int exitStatus, String out, String err) {
    private static final Path NOWHERE = Path.of("/nonexistent");

    public static CommandRun of(String... args) {
        return in(NOWHERE, Map.of(), args);
    }

    /**
     * Runs flom with the given environment and home directory. Both configuration files are read from that directory:
     * the user's {@code .flom} and the system-wide {@code flom.conf}.
     */
    public static CommandRun in(Path home, Map<String, String> environment, String... args) {
        return in(home, environment, new ByteArrayOutputStream(), args);
    }

    /** Like {@link #in(Path, Map, String...)}, for a test that reads stderr while the command runs. */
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

    /** Returns a copy without the explanatory "flom:" lines, which the original FLoM command does not print. */
    public CommandRun asTheOriginal() {
        return new CommandRun(exitStatus, out, err.replaceAll("(?m)^flom: .*\n", ""));
    }

    /** Runs flom against the server on this loopback port, without ever starting a server. */
    public static CommandRun at(int port, String... args) {
        return at(port, new ByteArrayOutputStream(), args);
    }

    /** Like {@link #at(int, String...)}, for a test that reads stderr while the command runs. */
    static CommandRun at(int port, ByteArrayOutputStream err, String... args) {
        List<String> all = new ArrayList<>(List.of("-a", "127.0.0.1", "-p", Integer.toString(port), "-d", "0"));
        all.addAll(List.of(args));
        return in(NOWHERE, Map.of(), err, all.toArray(new String[0]));
    }
}
