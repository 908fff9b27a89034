package io.flomd.spring;

import io.flomd.client.ServerAddress;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * The details needed to connect to a lock server. A bean of this type takes precedence over the property
 * {@code flom.client.server}, for example to point the client at a server that a test has started.
 */
@FunctionalInterface
public interface FlomConnectionDetails extends ConnectionDetails {
    /** Returns the address of the server. */
    ServerAddress server();

    /** Returns whether the application's TLS settings apply to this server. If not, the client connects without TLS. */
    default boolean allowsTls() {
        return true;
    }
}
