package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.Host;
import io.flomd.network.RunningProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A client process that runs one job under a lock. Ten times per second, the job appends the time in epoch milliseconds
 * and its fencing token to a file. Once a file with the suffix {@code .finish} exists, the job appends {@code done} and
 * returns. It gives up after fifteen minutes.
 */
final class Job {
    static final Duration START_LIMIT = Duration.ofMinutes(3);
    private static final Pattern STEP = Pattern.compile("(\\d+) (\\d+)\n");
    private static final Pattern LOSS = Pattern.compile("lock (on resource )?\\S+ (is|was) lost: ");

    private final Host host;
    private final Path file;
    private final String[] command;
    private RunningProcess process;
    private ProcessHandle jvm;
    private CompletableFuture<Long> exitMillis = new CompletableFuture<>();
    private long launchedMillis;
    private int earlierAttempts;
    private String firstOutput = "";
    private OptionalLong lostBeforeWork = OptionalLong.empty();

    Job(Host host, List<String> client, Path file) throws IOException {
        this.host = host;
        this.file = Files.createFile(file);
        command = Stream.concat(client.stream(), Stream.of(file.toString())).toArray(String[]::new);
    }

    /** Starts the client, or lets an application that has booted ask for its lock. */
    void start() {
        launchedMillis = System.currentTimeMillis();
        if (!gate().toFile().delete()) {
            launch();
        }
    }

    /** Starts the Spring application, which then waits for {@link #start}. */
    void bootApplication() throws IOException {
        Files.createFile(gate());
        launch();
        process.await("that it has booted", START_LIMIT, "booted"::equals);
    }

    private void launch() {
        process = host.start(command);
        exitMillis = process.process().onExit().thenApply(ended -> System.currentTimeMillis());
    }

    private Path gate() {
        return Path.of(file + ".gate");
    }

    /** Starts the client again if it has exited without running its job, and was started at least this long ago. */
    void retryAfter(Duration interval) {
        long now = System.currentTimeMillis();
        if (hasExited() && !hasStarted() && now - launchedMillis >= interval.toMillis()) {
            if (earlierAttempts++ == 0) {
                firstOutput = process.text() + "\nlast attempt: ";
                if (reportsLoss(firstOutput)) {
                    lostBeforeWork = OptionalLong.of(exitMillis.join());
                }
            }
            start();
        }
    }

    /** Whether a client's output says that it had its lock and lost it. */
    static boolean reportsLoss(String output) {
        return LOSS.matcher(output).find();
    }

    /** Tells the job to finish after its next step. */
    void finish() {
        try {
            Files.writeString(Path.of(file + ".finish"), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends TERM to the client. */
    void terminate() {
        process.process().toHandle().destroy();
    }

    /** Sends KILL to the client. */
    void kill() {
        process.process().toHandle().destroyForcibly();
    }

    /** Looks up the JVM that the script flom has started. On a busy machine, that is too slow for a timed fault. */
    void findJvm() {
        jvm = process.process()
                .descendants()
                .filter(child -> child.info().command().orElse("").endsWith("/java"))
                .findFirst()
                .orElseThrow();
    }

    /** Sends KILL to the JVM that {@link #findJvm} has found. If the script died, that JVM would stop the job. */
    void killJvm() {
        jvm.destroyForcibly();
    }

    long pid() {
        return process.process().pid();
    }

    boolean hasStarted() {
        return file.toFile().length() > 0;
    }

    boolean wasLaunched() {
        return process != null;
    }

    boolean isRunning() {
        return wasLaunched() && !hasExited();
    }

    boolean hasExited() {
        return exitMillis.isDone();
    }

    /** Waits until the job runs, and returns its fencing token. */
    String awaitToken() {
        await("the start of " + file)
                .atMost(START_LIMIT)
                .pollDelay(Duration.ZERO)
                .until(() -> hasStarted() || hasExited());
        Matcher step = STEP.matcher(written());
        assertThat(step.find()).as(this::output).isTrue();
        return step.group(2);
    }

    Trace trace() {
        OptionalInt status = hasExited() ? OptionalInt.of(process.awaitEnd(START_LIMIT)) : OptionalInt.empty();
        String text = written();
        List<Long> steps = STEP.matcher(text)
                .results()
                .map(step -> Long.valueOf(step.group(1)))
                .toList();
        return new Trace(steps, text.endsWith("done\n"), status, earlierAttempts, lostBeforeWork);
    }

    /** Returns the result of the client's current process. */
    Call call() {
        return new Call(trace(), wasLaunched() ? process.text() : "", exitMillis.getNow(Long.MAX_VALUE));
    }

    /** Returns what the client has printed, to explain a failure. */
    String output() {
        return file.getFileName() + ": " + firstOutput + process.text();
    }

    private String written() {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
