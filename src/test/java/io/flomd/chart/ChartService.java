package io.flomd.chart;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.flomd.FlomApplication;
import io.flomd.observability.BoundedLogging;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Starts the server in this JVM as the chart would: with the ConfigMap as its application.yml, and with the container's
 * environment variables. Only the ports and the volume differ, because the test uses free ports and a new directory.
 */
final class ChartService {
    /** The simulated value of the pod's {@code status.hostIP}. */
    static final String NODE = "192.0.2.10";

    private ChartService() {}

    /**
     * Starts the server.
     *
     * @param directory the directory that gets application.yml and the volume
     * @param arguments command-line arguments that override the chart's settings
     */
    static ConfigurableApplicationContext start(RenderedChart chart, Path directory, String... arguments)
            throws IOException {
        ConfigMap config = chart.named(
                ConfigMap.class, chart.one(StatefulSet.class).getMetadata().getName());
        Path file = directory.resolve("application.yml");
        Files.writeString(file, config.getData().get("application.yml"));
        List<String> all = new ArrayList<>(List.of(
                "--spring.config.additional-location=" + file.toUri(),
                "--flom.daemon.unicast-port=0",
                "--flom.daemon.multicast-port=0",
                "--server.port=0"));
        if (config.getData().get("application.yml").contains("management:")) {
            all.add("--management.server.port=0");
        }
        all.addAll(List.of(arguments));
        SpringApplication application = new SpringApplication(FlomApplication.class);
        application.setEnvironment(environment(variables(chart, Files.createTempDirectory(directory, "volume"))));
        ConfigurableApplicationContext context = application.run(all.toArray(String[]::new));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> context.getBean(BoundedLogging.class).awaitWritten(1000));
        return context;
    }

    /** Returns the container's environment variables, with this directory in place of the pod's volume. */
    private static Map<String, Object> variables(RenderedChart chart, Path volume) {
        Map<String, Object> variables = new HashMap<>();
        for (EnvVar variable : chart.container().getEnv()) {
            variables.put(variable.getName(), value(chart, variable).replace("/var/lib/flomd", volume.toString()));
        }
        return variables;
    }

    /** Returns the value that Kubernetes gives a variable in the first pod. */
    static String value(RenderedChart chart, EnvVar variable) {
        if (variable.getValueFrom() == null) {
            return variable.getValue();
        }
        return switch (variable.getValueFrom().getFieldRef().getFieldPath()) {
            case "status.hostIP" -> NODE;
            case "metadata.name" -> chart.one(StatefulSet.class).getMetadata().getName() + "-0";
            default -> throw new AssertionError("The test has no value for " + variable);
        };
    }

    private static StandardEnvironment environment(Map<String, Object> variables) {
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        return environment;
    }
}
