package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.SystemRequirements;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the Bash completion of {@code flom}. The expected suggestions are written in angle brackets. */
class CompletionTest {
    private static final Path COMPLETION = Path.of("src/main/completions/flom").toAbsolutePath();

    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-c my | <my file><my*>",
                "-Vc my | <my file><my*>",
                "-m fol | <folder one>",
                "-l Prot | <ProtectedRead><ProtectedWrite>",
                "-r name cat my | <my file><my*>",
                "--resource-name name cat my | <my file><my*>",
                "--resource-name=name -- cat my | <my file><my*>",
                "-rname cat -c | <>",
                "--quiet cat my | <my file><my*>",
                "--take-over cat my | <my file><my*>",
                "--name-hint n | <no>",
                "--lease cat my | <my file><my*>",
                "--take --mine cat my | <my file><my*>",
                "--keep 1m cat my | <my file><my*>",
                "--kill-m | <--kill-mode>",
                "--kill-mode = | <all><mixed>",
                "--hold = 1m --progress = y | <yes>",
                "--lease = 1m cat my | <my file><my*>",
                "--on-lost c | <continue>"
            })
    void suggestsCompletionsForCurrentWord(String words, String offered) throws Exception {
        SystemRequirements.requirePrograms("bash");
        Files.createFile(dir.resolve("my file"));
        Files.createFile(dir.resolve("my*"));
        Files.createDirectory(dir.resolve("folder one"));
        String script = ". '" + COMPLETION + "'; COMP_WORDS=(flom \"$@\"); COMP_CWORD=$#; _flom 2>/dev/null;"
                + " printf '<%s>' \"${COMPREPLY[@]}\"";
        String[] given = words.split(" ", -1);
        String[] command = new String[given.length + 4];
        command[0] = "bash";
        command[1] = "-c";
        command[2] = script;
        command[3] = "bash";
        System.arraycopy(given, 0, command, 4, given.length);
        Process bash = new ProcessBuilder(command).directory(dir.toFile()).start();
        assertThat(new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo(offered);
    }
}
