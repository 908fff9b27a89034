package io.flomd.network;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.flomd.network.FailingDisk.Fault;
import io.flomd.network.FailingDisk.Mode;
import io.flomd.network.WriteFailureTrial.Phase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * The process of {@link WriteFailuresIT}. It lists the calls that a phase makes on a working disk, runs a
 * {@link WriteFailureTrial} for each way in which each call can fail, and prints one line per trial.
 */
final class WriteFailures {
    static final String PASSED = "passed: ";
    static final String FAILED = "FAILED: ";
    static final String END = "all trials have ended";

    private WriteFailures() {}

    /**
     * Takes a folder for the disks, a pattern for the faults to run, and the phases. A phase that is named several
     * times is prepared that often, and the copies share its faults.
     */
    public static void main(String[] arguments) throws InterruptedException {
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME))
                .setLevel(Level.toLevel(System.getProperty("log"), Level.OFF));
        Path folder = Path.of(arguments[0]);
        Pattern selected = Pattern.compile(arguments[1]);
        Set<String> begun = ConcurrentHashMap.newKeySet();
        Predicate<String> claim = fault -> selected.matcher(fault).find() && begun.add(fault);
        ExecutorService trials = Executors.newCachedThreadPool();
        for (String name : List.of(arguments).subList(2, arguments.length)) {
            // The phases run at the same time, because they mostly wait for elections.
            trials.execute(() -> run(folder, Phase.valueOf(name), claim));
        }
        trials.shutdown();
        if (trials.awaitTermination(1, TimeUnit.HOURS)) {
            System.out.println(END);
        }
        // Ratis leaves threads behind when a start fails.
        Runtime.getRuntime().halt(0);
    }

    private static List<Fault> faults(Phase phase, List<String> steps) {
        Map<String, Integer> counts = new HashMap<>();
        List<Fault> faults = new ArrayList<>();
        for (String step : steps) {
            int occurrence = counts.merge(step, 1, Integer::sum);
            if (occurrence <= occurrencesToFail(phase, step)) {
                faults.add(new Fault(Mode.ONCE, occurrence, step));
                if (step.startsWith("write") || step.startsWith("rename")) {
                    faults.add(new Fault(Mode.LASTING, occurrence, step));
                }
                // A crash before a sync leaves the same files as a crash before the next step.
                if (!step.startsWith("sync")) {
                    faults.add(new Fault(Mode.CRASH, occurrence, step));
                }
                // A write does not change what a power failure leaves, and nothing reads the probe or a lock file.
                if (!step.matches("(write|truncate).*|.*(probe.*|lock)")) {
                    faults.add(new Fault(Mode.POWER_LOSS, occurrence, step));
                }
                // Only the log is written in place. A start ignores the drafts of other files.
                if (step.matches("sync.*/log_.*")) {
                    faults.add(new Fault(Mode.CRASH_THEN_POWER_LOSS, occurrence, step));
                }
            }
        }
        return faults;
    }

    /** Limits the steps that a loop repeats for each block, snapshot or entry. */
    private static int occurrencesToFail(Phase phase, String step) {
        // Three nodes are expensive, and these steps store nothing, so only a single server fails them.
        if (phase.nodes > 1 && step.matches("create .*|.*(probe.*|lock)")) {
            return 0;
        }
        // Any election may overwrite entries, but only one phase ensures that. It is otherwise a plain restart.
        if (phase == Phase.OVERWRITTEN_LOG
                ? !step.matches("(truncate|rename|delete) .*/log_.*")
                : phase.nodes > 1 && step.matches("delete .*/log_inprogress_N|(truncate|rename) .*/log_N")) {
            return 0;
        }
        // If the preparation has left this draft behind, it may be deleted before the work begins.
        if (phase.isWork() && step.matches("delete .*\\.md5\\.tmp")) {
            return 0;
        }
        if (step.matches(".*(probe.*|/snapshot\\..*|/sm)")) {
            return 1;
        }
        // The first entry of a term and the first file of a purge differ from the following ones.
        return step.contains("/log_") ? 2 : Integer.MAX_VALUE;
    }

    private static void run(Path folder, Phase phase, Predicate<String> claim) {
        try (WriteFailureTrial prepared = new WriteFailureTrial(Files.createTempDirectory(folder, ""), phase)) {
            prepared.prepare();
            List<Fault> faults = faults(phase, run(prepared, Fault.NONE).steps());
            System.out.println(phase + " has " + faults.size() + " faults");
            for (Fault fault : faults) {
                String name = phase + " " + fault;
                try {
                    if (claim.test(name)) {
                        long begun = System.nanoTime();
                        run(prepared, fault);
                        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
                        System.out.println(PASSED + name + " (" + millis + " ms)");
                    }
                } catch (IOException | RuntimeException | AssertionError e) {
                    report(name, e);
                }
            }
        } catch (IOException | RuntimeException | Error e) {
            report(phase.name(), e);
        }
    }

    private static FailingDisk run(WriteFailureTrial prepared, Fault fault) throws IOException {
        try (WriteFailureTrial trial = new WriteFailureTrial(prepared)) {
            return trial.run(fault);
        }
    }

    static void report(String name, Throwable failure) {
        System.out.println(FAILED + name + ": " + failure.toString().replace('\n', ' '));
        failure.printStackTrace(System.out);
    }
}
