package io.flomd.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

class ConsoleReporterTest {
    @Test
    void printsFailedAndSkippedTestsButNotPassedTests() {
        ByteArrayOutputStream console = new ByteArrayOutputStream();
        Samples.run(
                Mixed.class,
                new ConsoleReporter(
                        new PrintStream(console, true, StandardCharsets.UTF_8), "reports", new AtomicReference<>()));
        String sample = Mixed.class.getName();
        assertThat(console.toString(StandardCharsets.UTF_8))
                .contains("FAILED " + sample + " sampleFailingTest()\n    java.lang.AssertionError: planted failure\n")
                .contains("reports/" + sample + "-output.txt")
                .contains("Skipped in " + sample + ": planted reason")
                .doesNotContain("samplePassingTest");
    }

    @EnabledIf(Samples.REQUESTED)
    static class Mixed {
        @Test
        void samplePassingTest() {}

        @Test
        void sampleFailingTest() {
            throw new AssertionError("planted failure");
        }

        @Test
        void sampleSkippedTest() {
            Assumptions.abort("planted reason");
        }
    }
}
