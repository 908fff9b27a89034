package io.flomd.testing;

import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import java.util.ArrayList;
import java.util.List;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs the server tests again in the same JVM, with a system property that makes {@code TestServer} start a different
 * kind of server.
 */
public final class TestsAgain implements TestExecutionListener {
    private final String property;
    private final LauncherDiscoveryRequest request;
    private final List<String> failures = new ArrayList<>();
    private long tests;

    /**
     * @param classes a pattern that selects test classes in the packages {@code conformance} and {@code server} by
     *     their simple names
     */
    public TestsAgain(String property, String classes) {
        this.property = property;
        this.request = LauncherDiscoveryRequestBuilder.request()
                .selectors(selectPackage("io.flomd.conformance"), selectPackage("io.flomd.server"))
                .filters(includeClassNamePatterns(".*\\.(" + classes + ")"))
                .build();
    }

    /** Runs the selected tests with this value of the property. */
    public void run(String value) {
        String before = System.getProperty(property);
        Launcher launcher = LauncherFactory.create();
        launcher.registerTestExecutionListeners(this);
        System.setProperty(property, value);
        try {
            launcher.execute(request);
        } finally {
            if (before == null) {
                System.clearProperty(property);
            } else {
                System.setProperty(property, before);
            }
        }
    }

    /** Returns the failures of all runs, each with the value of the property. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    /** Returns the total number of tests in all runs. */
    public long tests() {
        return tests;
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        failures.add(name(test) + " is skipped: " + reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (test.isTest()) {
            tests++;
        }
        result.getThrowable().ifPresent(failure -> failures.add(name(test) + ": " + failure));
    }

    private String name(TestIdentifier test) {
        return property + " " + System.getProperty(property) + ", " + test.getUniqueId();
    }
}
