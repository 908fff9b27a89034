package io.flomd.embedded;

import java.util.Arrays;
import java.util.List;

/**
 * Detects a running test by inspecting the stack traces of all threads. Checking the class path would be unreliable,
 * because a production application may include test libraries by mistake.
 */
final class TestThreads {
    private static final List<String> FRAMEWORKS = List.of(
            "org.junit.",
            "org.testng.",
            "io.cucumber.",
            "io.kotest.",
            "org.scalatest.",
            "org.spockframework.",
            "org.springframework.boot.test.",
            "org.springframework.test.");

    private TestThreads() {}

    /**
     * Whether any thread of this JVM is running a test. All threads are checked, because a test may start its
     * application on another thread.
     */
    static boolean exist() {
        return isTest(Thread.currentThread().getStackTrace())
                || Thread.getAllStackTraces().values().stream().anyMatch(TestThreads::isTest);
    }

    private static boolean isTest(StackTraceElement[] stack) {
        return Arrays.stream(stack).anyMatch(frame -> FRAMEWORKS.stream().anyMatch(frame.getClassName()::startsWith));
    }
}
