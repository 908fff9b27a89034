package io.flomd.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.docs.DocPage.Block;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A shell that runs the blocks of one page in order, as a reader would type them. The shell exits at the first failing
 * command, which fails the test.
 *
 * <p>Commands run as printed, except that ports, host names and system directories are replaced with test values.
 */
final class DocShell implements AutoCloseable {
    /** The output of the placeholder jobs that the pages run, such as {@code nightly}. */
    static final String JOB_OUTPUT = "the job ran";

    private static final Duration LIMIT = Duration.ofSeconds(120);

    private final Path folder;
    private final Map<String, String> standIns;
    private final Process shell;
    private final PrintStream input;
    private final List<Path> pids = new ArrayList<>();
    private int count;

    /**
     * Starts the shell.
     *
     * @param folder the working directory
     * @param environment additional environment variables
     * @param standIns the replacement for each port, host name and path that the pages use
     */
    DocShell(Path folder, Map<String, String> environment, Map<String, String> standIns) throws IOException {
        this.folder = folder;
        this.standIns = standIns;
        String program = Files.isExecutable(Path.of("/bin/bash")) ? "/bin/bash" : "/bin/sh";
        ProcessBuilder builder = new ProcessBuilder(program, "-e")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("shell.out").toFile());
        builder.environment().putAll(environment);
        shell = builder.start();
        input = new PrintStream(shell.getOutputStream(), true, StandardCharsets.UTF_8);
    }

    /** Runs a block of the page, or writes its file. */
    void run(Block block) throws IOException {
        Marker marker = block.marker();
        switch (marker.kind()) {
            case RUN -> run(block.text());
            case BACKGROUND -> runInBackground(block.text(), marker.detail());
            case RIGHT_COLUMN -> DocPage.commands(block, true).forEach(this::run);
            case BOTH_COLUMNS -> DocPage.commands(block, false).forEach(this::run);
            case JOBS -> runJobs(block.text());
            case JOBS_IN_COLUMN -> DocPage.commands(block, true).forEach(this::runJobs);
            case OUTPUT -> assertOutput(block.text());
            case FILE -> {
                Path file = folder.resolve(marker.detail());
                Files.createDirectories(file.getParent());
                Files.writeString(file, adapted(block.text()));
            }
            case COMPILED, NOT_RUN -> {}
        }
    }

    /** Runs these lines and waits until they have finished. */
    void run(String text) {
        Path script = script(text);
        Path done = folder.resolve("block" + count + ".done");
        input.println(". " + script + " >" + out() + " 2>&1 </dev/null; : >" + done);
        await(text).atMost(LIMIT).until(() -> Files.exists(done) || !shell.isAlive());
        assertThat(done)
                .as("a command failed (exit status %s) in\n%s\nand wrote\n%s", status(), text, read(out()))
                .exists();
    }

    /** Runs each job and checks its output, because a skipped job can also exit with status 0. */
    private void runJobs(String file) {
        List<String> commands = JobFile.commands(file);
        assertThat(commands).as(file).isNotEmpty();
        for (String command : commands) {
            run(command);
            if (command.contains("--jobs --failing")) {
                assertThat(read(out())).as(command).isEmpty();
            } else {
                assertThat(read(out())).as(command).contains(JOB_OUTPUT);
            }
        }
    }

    private void runInBackground(String text, String until) {
        Path script = script(text);
        Path pid = folder.resolve("block" + count + ".pid");
        // Start the command in a subshell, as if it ran in a second terminal, so that a later "wait" in the page does
        // not wait for it.
        input.println("( ( . " + script + " ) >" + out() + " 2>&1 </dev/null & echo $! >" + pid + " )");
        pids.add(pid);
        Path out = out();
        await(until).atMost(LIMIT).until(() -> Files.exists(out) && read(out).contains(until));
    }

    private void assertOutput(String expected) {
        String pattern = expected.strip()
                .lines()
                .map(line -> List.of(line.split("…", -1)).stream()
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".*")))
                .collect(Collectors.joining("\n"));
        assertThat(read(out()).strip()).matches(pattern);
    }

    private Path script(String text) {
        count++;
        try {
            return Files.writeString(folder.resolve("block" + count + ".sh"), adapted(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path out() {
        return folder.resolve("block" + count + ".out");
    }

    private String adapted(String text) {
        String adapted = text;
        for (Map.Entry<String, String> standIn : standIns.entrySet()) {
            adapted = adapted.replaceAll("(?<!\\w)" + Pattern.quote(standIn.getKey()) + "(?!\\w)", standIn.getValue());
        }
        return adapted;
    }

    private String status() {
        return shell.isAlive() ? "none" : Integer.toString(shell.exitValue());
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills the shell and everything that it started. */
    @Override
    public void close() {
        Stream<ProcessHandle> background = pids.stream()
                .filter(Files::exists)
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(read(pid).strip())).stream());
        List<ProcessHandle> all = Stream.concat(Stream.of(shell.toHandle()), background)
                .flatMap(process -> Stream.concat(process.descendants(), Stream.of(process)))
                .toList();
        all.forEach(ProcessHandle::destroyForcibly);
    }
}
