package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.ProcessTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs the real {@code helm} and {@code kubectl} commands, isolated from the user's own cluster and settings. */
final class HelmCommand {
    private final Path home;
    private final Map<String, String> variables;

    /** The exit status and the combined stdout and stderr of a command. */
    record Run(int status, String output) {}

    /** Creates a runner that has no cluster, and keeps its caches and settings in {@code home}. */
    HelmCommand(Path home) {
        this(home, "/dev/null");
    }

    /** Creates a runner for the cluster described in the {@code kubeconfig} file. */
    HelmCommand(Path home, String kubeconfig) {
        this.home = home;
        this.variables = Map.of("HOME", home.toString(), "KUBECONFIG", kubeconfig);
    }

    /** Runs {@code helm} with these arguments. */
    Run helm(String... arguments) {
        return run("helm", List.of(arguments));
    }

    /** Runs a shell command, such as one from the documentation, in the project's root directory. */
    Run shell(String line) {
        return run("bash", List.of("-ec", line));
    }

    private Run run(String program, List<String> arguments) {
        try {
            Path output = Files.createTempFile(home, "output", "");
            ProcessBuilder builder =
                    new ProcessBuilder(program).redirectErrorStream(true).redirectOutput(output.toFile());
            builder.command().addAll(arguments);
            builder.environment().putAll(variables);
            Process process = builder.start();
            try {
                assertThat(process.waitFor(3, TimeUnit.MINUTES))
                        .as("%s %s ends", program, arguments)
                        .isTrue();
                return new Run(process.exitValue(), Files.readString(output));
            } finally {
                ProcessTrees.kill(process);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
