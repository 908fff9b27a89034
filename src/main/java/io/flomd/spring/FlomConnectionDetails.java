package io.flomd.spring;

import io.flomd.client.ServerAddress;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/** Address of the server. A bean of this type replaces the property {@code flom.client.server}. */
@FunctionalInterface
public interface FlomConnectionDetails extends ConnectionDetails {
    ServerAddress server();

    /** Whether the application's TLS settings apply to this server. If not, the client connects without TLS. */
    default boolean allowsTls() {
        return true;
    }
}
