package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** An application that still sets {@code interrupt-caller} does not start, and learns what to do instead. */
class RemovedPropertyTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(FlomClientAutoConfiguration.class, FlomShedLockAutoConfiguration.class));

    @Test
    void refusesTheProperty() {
        assertRefused(application.withPropertyValues("flom.client.shedlock.interrupt-caller=true"));
    }

    @Test
    void refusesTheEnvironmentVariable() {
        assertRefused(application.withInitializer(context -> context.getEnvironment()
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                        Map.of("FLOM_CLIENT_SHEDLOCK_INTERRUPTCALLER", "true")))));
    }

    private static void assertRefused(ApplicationContextRunner runner) {
        runner.run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContainingAll("flom.client.shedlock.interrupt-caller", "remove it", "LockingTaskExecutor"));
    }
}
