package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.RunningProcess;
import io.flomd.server.TestServer;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the {@code flom} script as process 1 of containers, four at a time. Each command leaves orphans, is suspended,
 * or receives a signal at a random moment. {@code -Dcommands=1000} sets the number of runs, and {@code -Dseed=7} the
 * first seed.
 */
@Tag("system")
@Tag("together")
class CommandsInContainersIT {
    private static final int AT_ONCE = 4;
    private static final int LIMIT_SECONDS = 120;
    private static final List<String> SHELLS = List.of("dash", "bash", "busybox sh");

    @TempDir
    Path dir;

    private TestServer server;

    /**
     * The random plan of one run: the shell to use, the numbers of orphans and suspensions, and which signal is sent
     * when. An aimed run is disturbed only after its command has begun, and the command lasts until the signal.
     */
    private record Course(
            String shell, int orphans, int suspensions, String signal, int signalMillis, boolean isAimed) {
        static Course of(Random random) {
            return new Course(
                    SHELLS.get(random.nextInt(SHELLS.size())),
                    random.nextInt(200),
                    random.nextInt(4),
                    List.of("", "", "USR1", "TERM", "HUP", "INT").get(random.nextInt(6)),
                    random.nextInt(2000),
                    false);
        }
    }

    @Test
    void runsCommandsCorrectlyAsInitProcessOfContainer() throws Exception {
        SystemRequirements.requireNamespaces("unshare", "dash", "bash", "busybox");
        Files.copy(Path.of("target", "flom.jar"), dir.resolve("flom.jar"));
        RunningProcess archive = RunningProcess.start(
                "flom-archive",
                List.of(
                        FlomScript.PATH.resolveSibling("flom-archive").toString(),
                        dir.resolve("flom.jar").toString()));
        assertThat(archive.awaitEnd(Duration.ofMinutes(2))).as(archive::text).isZero();
        long first = Long.getLong("seed", System.nanoTime() % 1_000_000);
        System.out.println("Contained commands from -Dseed=" + first);
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
        try (TestServer theServer = new TestServer()) {
            server = theServer;
            List<Future<String>> runs = new ArrayList<>();
            for (long seed = first; seed < first + Integer.getInteger("commands", 12); seed++) {
                long own = seed;
                runs.add(threads.submit(() -> run(own, Course::of)));
            }
            // Every random signal and suspension may miss its command, so one more run makes sure of a hit.
            runs.add(threads.submit(() -> run(first, random -> new Course("dash", 100, 2, "TERM", 0, true))));
            List<String> mistakes = new ArrayList<>();
            for (Future<String> run : runs) {
                mistakes.add(run.get());
            }
            mistakes.removeIf(String::isEmpty);
            assertThat(mistakes).isEmpty();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> server.view().resources().isEmpty());
        } finally {
            threads.shutdownNow();
        }
    }

    /** Runs one command. Returns a description of what went wrong, or an empty string. */
    private String run(long seed, Function<Random, Course> plan) throws Exception {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        Course course = plan.apply(random);
        Path folder = Files.createTempDirectory(dir, "run");
        Path command = Files.writeString(folder.resolve("command.sh"), """
                trap '' USR1
                echo begun
                i=0
                while [ $i -lt %d ]; do (sleep 0.01 &); i=$((i + 1)); done
                sleep %s
                echo done
                """.formatted(
                        course.orphans, course.isAimed ? 2 * LIMIT_SECONDS : "0.3"));
        List<String> words = new ArrayList<>(List.of("unshare", "--pid", "--fork", "--mount-proc", "--kill-child"));
        words.addAll(List.of(course.shell.split(" ")));
        words.addAll(List.of(
                FlomScript.PATH.toString(),
                "-a127.0.0.1",
                "-p" + server.address().getPort(),
                "-d0"));
        // Use only three names, so that some commands wait for each other.
        words.addAll(List.of("-r/contained" + seed % 3, "--", "sh", command.toString()));
        ProcessBuilder builder = new ProcessBuilder(words)
                .redirectOutput(folder.resolve("out").toFile())
                .redirectError(folder.resolve("err").toFile());
        builder.environment()
                .putAll(Map.of(
                        "HOME", folder.toString(),
                        "FLOM_JAR", dir.resolve("flom.jar").toString(),
                        "JAVA_HOME", System.getProperty("java.home")));
        Process container = builder.start();
        try {
            if (course.isAimed) {
                await().atMost(Duration.ofSeconds(LIMIT_SECONDS)).until(() -> Files.size(folder.resolve("out")) > 0);
            }
            disturb(container, course, random);
            boolean ended = container.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS);
            String said = Files.readString(folder.resolve("out"));
            String mistake = !ended ? "has not ended" : mistakeIn(container.exitValue(), said, course);
            return mistake.isEmpty()
                    ? ""
                    : "seed " + seed + ", " + course + ": " + mistake + "; it said " + said
                            + Files.readString(folder.resolve("err"));
        } finally {
            container.destroyForcibly();
        }
    }

    private static String mistakeIn(int status, String said, Course course) {
        boolean isDone = status == 0 && said.equals("begun\ndone\n");
        // The command ignores USR1. However, if USR1 arrives before the command has started, it terminates flom.
        boolean mayEnd = !course.signal.isEmpty() && (!course.signal.equals("USR1") || said.isEmpty());
        boolean isEnded = mayEnd && status > 128 && !said.contains("done");
        return isDone || isEnded ? "" : "exit status " + status;
    }

    private static void disturb(Process container, Course course, Random random)
            throws IOException, InterruptedException {
        for (int i = 0; i < course.suspensions; i++) {
            container.waitFor(random.nextInt(300), TimeUnit.MILLISECONDS);
            List<String> all = container
                    .descendants()
                    .map(process -> Long.toString(process.pid()))
                    .toList();
            send("STOP", all);
            send("CONT", all);
        }
        if (!course.signal.isEmpty()) {
            container.waitFor(course.signalMillis, TimeUnit.MILLISECONDS);
            send(
                    course.signal,
                    container
                            .children()
                            .map(process -> Long.toString(process.pid()))
                            .toList());
        }
    }

    private static void send(String signal, List<String> processes) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("kill", "-" + signal));
        words.addAll(processes);
        if (!processes.isEmpty()) {
            new ProcessBuilder(words)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
        }
    }
}
