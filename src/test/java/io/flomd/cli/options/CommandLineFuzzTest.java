package io.flomd.cli.options;

import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.Output;
import io.flomd.fuzz.FuzzHarness;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Fuzzes the command-line parser with arguments that are separated by NUL bytes. Each input must either be parsed or
 * cause a {@link CommandFailure}. After parsing, the command to run must equal the last arguments of the input, and
 * every option must be readable.
 */
class CommandLineFuzzTest extends FuzzHarness {
    @Override
    protected void check(byte[] input) {
        String[] args = new String(input, StandardCharsets.UTF_8).split("\0", -1);
        try {
            RawArguments.lastWords(input, args);
            CommandLine options = CommandLine.parse(args);
            for (Option option : Options.ALL) {
                ask(options, option);
            }
            int first = args.length - options.words().size();
            requireEqual(options.words(), List.of(args).subList(first, args.length));
            boolean dashes = first > 0 && args[first - 1].equals("--");
            String word = options.words().isEmpty() ? "" : options.words().get(0);
            require(dashes || word.length() < 2 || !word.startsWith("-"), "the command is no option");
            OptionRules.check(options, new Output(OutputStream.nullOutputStream(), OutputStream.nullOutputStream()));
        } catch (CommandFailure e) {
            require(!e.getMessage().isBlank(), "a refusal says why");
        }
    }

    private static void ask(CommandLine line, Option option) {
        List<String> values = line.texts(option);
        String last = line.text(option);
        if (last != null) {
            requireEqual(last, values.get(values.size() - 1));
        }
        require(line.has(option) || values.isEmpty(), "an option with a value is there");
        if (option instanceof Option.Int number) {
            require((line.number(number) == null) == (last == null), "a value of a number is one");
        }
    }

    @Override
    protected List<byte[]> seeds() {
        return List.of(
                seed("-r", "foo", "-o", "0x7fffffff", "-l", "EX", "--", "echo", "-r", "x"),
                seed("--resource-timeout=2000", "--resource-name", "a b", "echo", "--", "--"),
                seed("-Vd", "0", "--version=1", "-a", "::1", "-p", "08", "-A", "239.255.0.1"),
                seed("--ignore-signal=1", "--ignore-signal", "2", "-q", "-3", "ü", "\"a\"", ""),
                seed("--tls-certificate=x.pem", "--show", "--json", "-x"));
    }

    private static byte[] seed(String... words) {
        return (String.join("\0", words) + "\0").getBytes(StandardCharsets.UTF_8);
    }
}
