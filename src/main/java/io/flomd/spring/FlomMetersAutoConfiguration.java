package io.flomd.spring;

import io.flomd.client.FlomClient;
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
 * Auto-configures the gauge {@code flom.client.lease.left}, which shows how much longer the application's locks remain
 * valid if no server answers.
 *
 * <p>Internal: public only for Spring Boot. Applications may refer to this class to exclude it or to order their own
 * auto-configurations.
 */
@AutoConfiguration(after = FlomClientAutoConfiguration.class)
@ConditionalOnClass(MeterBinder.class)
public class FlomMetersAutoConfiguration {
    @Bean
    MeterBinder flomLeaseMeter(ObjectProvider<FlomClient> client) {
        return registry -> TimeGauge.builder("flom.client.lease.left", () -> leftMillis(client), TimeUnit.MILLISECONDS)
                .description(
                        "Time for which this application's locks remain valid if no server responds; NaN while it has no lease")
                .register(registry);
    }

    private static double leftMillis(ObjectProvider<FlomClient> client) {
        return Optional.ofNullable(client.getIfUnique())
                .flatMap(FlomClient::leaseLeft)
                .map(Duration::toMillis)
                .map(Long::doubleValue)
                .orElse(Double.NaN);
    }
}
