package io.flomd.junit;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Prints what a developer needs to see while Maven runs the tests: each failure with the path of its log, the reasons
 * for skipped tests, and the test classes that take long. Surefire's own reporter prints two lines for every class and
 * does not say where the log is.
 *
 * <p>Surefire redirects {@code System.err} to the log, so this class writes to the file descriptor. It does nothing
 * outside Maven.
 */
public final class ConsoleReporter implements TestExecutionListener {
    private static final Duration MIN_REPORTED_TIME = Duration.ofSeconds(3);
    private static final int MAX_MESSAGE_LINES = 20;
    private static final int MAX_FRAMES = 5;

    /**
     * The test plan that Maven started, which is the only one that is reported. Some tests run nested plans with their
     * own launcher, and check those results themselves.
     */
    private static final AtomicReference<@Nullable TestPlan> OUTERMOST_PLAN = new AtomicReference<>();

    private final PrintStream console;
    private final @Nullable String reportFolder;
    private final AtomicReference<@Nullable TestPlan> outermostPlan;
    private final Map<UniqueId, Long> startNanos = new ConcurrentHashMap<>();
    private final Set<String> skipReasons = ConcurrentHashMap.newKeySet();
    private volatile boolean active;

    public ConsoleReporter() {
        this(
                new PrintStream(new FileOutputStream(FileDescriptor.err), true),
                System.getProperty("flomd.test.reports"),
                OUTERMOST_PLAN);
    }

    ConsoleReporter(
            PrintStream console, @Nullable String reportFolder, AtomicReference<@Nullable TestPlan> outermostPlan) {
        this.console = console;
        this.reportFolder = reportFolder;
        this.outermostPlan = outermostPlan;
    }

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        active = reportFolder != null && outermostPlan.compareAndSet(null, plan);
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        outermostPlan.compareAndSet(plan, null);
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.getUniqueIdObject().getLastSegment().getType().equals("class")) {
            startNanos.put(test.getUniqueIdObject(), System.nanoTime());
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Long start = startNanos.remove(test.getUniqueIdObject());
        if (!active) {
            return;
        }
        result.getThrowable().ifPresent(cause -> {
            if (result.getStatus() == TestExecutionResult.Status.FAILED) {
                printFailure(test, cause);
            } else if (skipReasons.add(String.valueOf(cause.getMessage()))) {
                console.println("Skipped in " + className(test) + ": " + cause.getMessage());
            }
        });
        Duration time = start == null ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - start);
        if (time.compareTo(MIN_REPORTED_TIME) >= 0) {
            console.println(String.format("%4d s  %s", time.toSeconds(), className(test)));
        }
    }

    private void printFailure(TestIdentifier test, Throwable cause) {
        String name = className(test);
        List<String> lines = new ArrayList<>();
        lines.add("FAILED " + name + " " + test.getLegacyReportingName());
        cause.toString().lines().limit(MAX_MESSAGE_LINES).forEach(lines::add);
        Stream.of(cause.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("io.flomd."))
                .limit(MAX_FRAMES)
                .forEach(frame -> lines.add("at " + frame));
        lines.add("Full report: " + reportFolder + "/TEST-" + name + ".xml");
        lines.add("Log, if any: " + reportFolder + "/" + name + "-output.txt");
        console.println(String.join("\n    ", lines));
    }

    private static String className(TestIdentifier test) {
        return test.getUniqueIdObject().getSegments().stream()
                .filter(segment -> segment.getType().equals("class"))
                .map(UniqueId.Segment::getValue)
                .findFirst()
                .orElse(test.getDisplayName());
    }
}
