package io.flomd;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Applies the settings that all tests in a JVM share. */
public final class TestJvmSetup implements LauncherSessionListener {
    @Override
    public void launcherSessionOpened(LauncherSession session) {
        try {
            // Loading this class configures TLS for the JVM, as it does in the service.
            Class.forName(FlomApplication.class.getName());
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
        // Awaitility's default of ten seconds is too short on a busy machine.
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    }
}
