package io.flomd.spring;

import io.flomd.client.ServerAddress;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionDetailsFactory;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;

/** Finds the server among the services of Docker Compose. */
final class FlomDockerComposeConnectionDetailsFactory
        extends DockerComposeConnectionDetailsFactory<FlomConnectionDetails> {
    FlomDockerComposeConnectionDetailsFactory() {
        super("flomd");
    }

    @Override
    protected FlomConnectionDetails getDockerComposeConnectionDetails(DockerComposeConnectionSource source) {
        return new Details(source.getRunningService());
    }

    private static final class Details extends DockerComposeConnectionDetails implements FlomConnectionDetails {
        private final ServerAddress server;

        @SuppressWarnings("removal") // Spring Boot 3.5 to 4.1 lack the replacement
        Details(RunningService service) {
            super(service);
            server = new ServerAddress.Tcp(service.host(), service.ports().get(ServerAddress.DEFAULT_PORT));
        }

        @Override
        public ServerAddress server() {
            return server;
        }
    }
}
