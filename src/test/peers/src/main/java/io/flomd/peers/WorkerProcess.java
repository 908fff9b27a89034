package io.flomd.peers;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** Starts a {@link Worker} process and sends commands to it. */
final class WorkerProcess implements AutoCloseable {
    private final Process process;
    private final Path log;
    private final BufferedReader answers;
    private final PrintStream commands;

    /** Starts the worker and waits until it is ready. */
    WorkerProcess(Library library, int port, Path folder) throws IOException {
        log = folder.resolve("client-" + library + ".txt");
        process = new ProcessBuilder(JavaCommand.of(Worker.class.getName(), library.name(), Integer.toString(port)))
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        answers = process.inputReader();
        commands = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        answer();
    }

    /** Sends a command and returns its future reply. Only one command may be outstanding at a time. */
    CompletableFuture<String> ask(String command) {
        commands.println(command);
        return CompletableFuture.supplyAsync(this::answer, task -> new Thread(task).start());
    }

    private String answer() {
        try {
            String line = answers.readLine();
            if (line != null) {
                return line;
            }
            throw new IllegalStateException("a client has ended: see " + log);
        } catch (IOException e) {
            throw new IllegalStateException("a client does not answer: see " + log, e);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Kills the process. */
    @Override
    public void close() {
        process.destroyForcibly();
    }
}
