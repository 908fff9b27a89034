package io.flomd.junit;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs sample tests that fail on purpose. The condition {@link #REQUESTED} keeps them out of normal runs. */
final class Samples {
    static final String REQUESTED = "io.flomd.junit.Samples#isRequested";

    private static final String PARAMETER = "flomd.samples";

    private Samples() {}

    static boolean isRequested(ExtensionContext context) {
        return context.getConfigurationParameter(PARAMETER).isPresent();
    }

    static void run(Class<?> sample, TestExecutionListener listener) {
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(sample))
                                .configurationParameter(PARAMETER, "true")
                                .build(),
                        listener);
    }
}
