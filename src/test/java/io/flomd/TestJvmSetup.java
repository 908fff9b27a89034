package io.flomd;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Sets up what all tests of a JVM share. */
public final class TestJvmSetup implements LauncherSessionListener {
    @Override
    public void launcherSessionOpened(LauncherSession session) {
        try {
            // The application's class sets up TLS for the JVM, as in the service.
            Class.forName(FlomApplication.class.getName());
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
        // The usual ten seconds are too few on a busy machine.
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    }
}
