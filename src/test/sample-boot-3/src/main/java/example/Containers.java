package example;

import io.flomd.client.FlomClient;
import io.flomd.spring.FlomConnectionDetails;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetailsFactories;
import org.springframework.boot.docker.compose.core.ConnectionPorts;
import org.springframework.boot.docker.compose.core.ImageReference;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.testcontainers.containers.GenericContainer;

/** Gets the server's address from simulated containers, so no container engine is needed. */
@EnableAutoConfiguration
public class Containers {
    @Bean
    @ServiceConnection("flomd")
    GenericContainer<?> flomd() {
        return new GenericContainer<>("flomd").withExposedPorts(28015).withEnv("FLOM_CLUSTER_STORAGE", "memory");
    }

    public static void main(String[] args) throws Exception {
        SpringApplication application = new SpringApplication(Containers.class);
        application.addInitializers(context -> context.getBeanFactory().addBeanPostProcessor(new Engine()));
        try (ConfigurableApplicationContext context = application.run(args)) {
            System.out.println("Testcontainers "
                    + context.getBean(FlomClient.class).settings().server());
        }
        RunningService service = new Service(
                "locks",
                ImageReference.of("registry.example.com/flomd:1"),
                "localhost",
                new Ports(),
                Map.of(),
                Map.of());
        Constructor<DockerComposeConnectionSource> source =
                DockerComposeConnectionSource.class.getDeclaredConstructor(RunningService.class, Environment.class);
        source.setAccessible(true);
        FlomConnectionDetails details = (FlomConnectionDetails) new ConnectionDetailsFactories(null)
                .getConnectionDetails(source.newInstance(service, null), true)
                .get(FlomConnectionDetails.class);
        System.out.println("Docker Compose " + details.server());
    }

    /** Replaces the real container with a stub that appears to be running. */
    private static final class Engine implements BeanPostProcessor {
        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            return bean instanceof GenericContainer ? new Running() : bean;
        }
    }

    private static final class Running extends GenericContainer<Running> {
        Running() {
            super("flomd");
        }

        @Override
        public boolean isRunning() {
            return true;
        }

        @Override
        public String getHost() {
            return "localhost";
        }

        @Override
        public Integer getMappedPort(int port) {
            return port + 1;
        }
    }

    /** A stub for a running Docker Compose service. */
    private record Service(
            String name,
            ImageReference image,
            String host,
            ConnectionPorts ports,
            Map<String, String> env,
            Map<String, String> labels)
            implements RunningService {}

    private static final class Ports implements ConnectionPorts {
        @Override
        public int get(int port) {
            return port + 2;
        }

        @Override
        public List<Integer> getAll() {
            return List.of();
        }

        @Override
        public List<Integer> getAll(String protocol) {
            return List.of();
        }
    }
}
