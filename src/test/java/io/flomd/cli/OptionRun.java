package io.flomd.cli;

import io.flomd.cli.options.CommandLine;
import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.options.OptionRules;
import io.flomd.cli.options.SettingsReader;
import io.flomd.cli.process.Launcher;
import io.flomd.cli.terminal.CommandContext;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.Output;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * One run of flom on a simulated terminal. The launcher script is simulated too, and it immediately reports that the
 * command has succeeded.
 *
 * @param err standard error, including the trace of all messages
 * @param script the lines that flom sent to the script
 */
public record OptionRun(int exitStatus, String out, String err, String script) {
    static OptionRun of(Path home, Map<String, String> environment, List<String> args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        ByteArrayOutputStream script = new ByteArrayOutputStream();
        boolean watches = args.contains("--watch");
        OutputStream terminal = watches ? new ClosedReader(out) : out;
        CommandContext context = context(home, environment, new Output(terminal, err, 80), !watches);
        int status = new FlomCommand(context, Launcher.simulated(script)).run(args.toArray(String[]::new));
        return new OptionRun(status, text(out), text(err), text(script));
    }

    /**
     * Returns the settings that flom derives from these arguments, without running flom. Returns null if flom refuses
     * the arguments.
     */
    public static CommandSettings settings(Path home, Map<String, String> environment, List<String> args) {
        CommandContext context = context(home, environment);
        try {
            CommandLine line = CommandLine.parse(args.toArray(String[]::new));
            CommandSettings settings = new SettingsReader(
                            new CommandSettings(line, OptionRules.check(line, context.output())), context)
                    .read();
            settings.complete(context.defaultSocket(), context.output());
            return settings;
        } catch (CommandFailure refused) {
            return null;
        }
    }

    static CommandContext context(Path home, Map<String, String> environment) {
        return context(
                home, environment, new Output(OutputStream.nullOutputStream(), OutputStream.nullOutputStream()), false);
    }

    private static CommandContext context(
            Path home, Map<String, String> environment, Output output, boolean ownsProcess) {
        return new CommandContext(
                environment, home, "tester", home, home.resolve("run"), List.of(), output, ownsProcess);
    }

    private static String text(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /**
     * A stream that records its output but fails like a closed pipe, which stops {@code --watch} after the first
     * listing.
     */
    private static final class ClosedReader extends OutputStream {
        private final ByteArrayOutputStream record;

        ClosedReader(ByteArrayOutputStream record) {
            this.record = record;
        }

        @Override
        public void write(int b) {
            record.write(b);
        }

        @Override
        public void flush() throws IOException {
            // Do not fail on the first line, which only clears the terminal.
            if (text(record).lines().count() > 1) {
                throw new IOException("Broken pipe");
            }
        }
    }
}
