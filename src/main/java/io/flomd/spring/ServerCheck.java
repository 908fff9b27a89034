package io.flomd.spring;

import io.flomd.client.FlomClient;
import java.util.stream.Collectors;
import org.springframework.beans.factory.ObjectProvider;

/**
 * The health check: verifies that each of the application's clients can reach a server.
 *
 * @param clients the lazy client beans, which the first check creates
 */
record ServerCheck(ObjectProvider<FlomClient> clients) {
    /**
     * Connects each client and returns the addresses of their servers.
     *
     * @throws io.flomd.client.FlomException if a client cannot connect or open its lease
     */
    String servers() {
        return clients.orderedStream()
                .peek(FlomClient::connect)
                .map(client -> client.settings().server().toString())
                .collect(Collectors.joining(" and "));
    }
}
