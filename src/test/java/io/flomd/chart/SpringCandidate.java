package io.flomd.chart;

import io.flomd.spring.FlomClientAutoConfiguration;
import io.flomd.spring.FlomRegistryAutoConfiguration;
import java.util.concurrent.CountDownLatch;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An application that only takes part in the starter's leader election. */
public final class SpringCandidate {
    private SpringCandidate() {}

    public static void main(String[] args) {
        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(FlomClientAutoConfiguration.class, FlomRegistryAutoConfiguration.class))
                .withPropertyValues("flom.client.server=" + args[0], "flom.client.leader.role=reports")
                .run(context -> new CountDownLatch(1).await());
    }
}
