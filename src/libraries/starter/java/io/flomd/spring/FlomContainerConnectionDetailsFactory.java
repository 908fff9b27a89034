package io.flomd.spring;

import io.flomd.client.ServerAddress;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.testcontainers.containers.Container;

/** Finds the server in a container of Testcontainers with {@code @ServiceConnection}. */
final class FlomContainerConnectionDetailsFactory
        extends ContainerConnectionDetailsFactory<Container<?>, FlomConnectionDetails> {
    FlomContainerConnectionDetailsFactory() {
        super("flomd");
    }

    @Override
    protected FlomConnectionDetails getContainerConnectionDetails(ContainerConnectionSource<Container<?>> source) {
        return new Details(source);
    }

    private static final class Details extends ContainerConnectionDetails<Container<?>>
            implements FlomConnectionDetails {
        Details(ContainerConnectionSource<Container<?>> source) {
            super(source);
        }

        @Override
        public ServerAddress server() {
            Container<?> container = getContainer();
            return new ServerAddress.Tcp(container.getHost(), container.getMappedPort(ServerAddress.DEFAULT_PORT));
        }
    }
}
