package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configures the meters of the client's lease and of its limit during outages.
 *
 * <p>Internal: public only for Spring Boot. Applications may refer to this class to exclude it or to order their own
 * auto-configurations.
 */
@AutoConfiguration(after = FlomClientAutoConfiguration.class)
@ConditionalOnClass(MeterBinder.class)
public class FlomMetersAutoConfiguration {
    @Bean
    MeterBinder flomLeaseMeter(ObjectProvider<FlomClient> client) {
        return registry -> {
            TimeGauge.builder("flom.client.lease.left", () -> leftMillis(client), TimeUnit.MILLISECONDS)
                    .description(
                            "Time for which this application's locks remain valid if no server responds; NaN while it has no lease")
                    .register(registry);
            FunctionCounter.builder("flom.client.outage.rejected", client, FlomMetersAutoConfiguration::rejections)
                    .description("Calls that failed at once during an outage because of flom.client.max-outage-waiters")
                    .register(registry);
        };
    }

    private static double rejections(ObjectProvider<FlomClient> client) {
        return client.stream().mapToLong(FlomClient::outageRejections).sum();
    }

    private static double leftMillis(ObjectProvider<FlomClient> client) {
        return Optional.ofNullable(client.getIfUnique())
                .flatMap(FlomClient::leaseLeft)
                .map(Duration::toMillis)
                .map(Long::doubleValue)
                .orElse(Double.NaN);
    }
}
