package io.flomd.config;

import io.flomd.observability.Meters;
import io.flomd.text.EscapedText;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/**
 * Lists the clients that a server with TLS still serves in plain text or, on the lock port, without a token or a
 * certificate. They would be refused if the server required both. Thread-safe.
 */
@Endpoint(id = "unsecured")
public final class UnsecuredClients {
    /** The number of listed clients. The one that has not connected for the longest time is dropped first. */
    static final int MAX_CLIENTS = 1000;

    private static final String LIMIT = "max-unsecured-clients";
    private static final int MAX_PROGRAM_LENGTH = 100;
    private static final Pattern PROCESS_ID = Pattern.compile("\\[\\d+]$");
    private static final Logger LOG = LoggerFactory.getLogger(UnsecuredClients.class);

    private static final class Use {
        private int connections;
        private Instant lastSeen = Instant.EPOCH;
    }

    private final Map<String, Use> clients = new LinkedHashMap<>();
    private final Meters meters;
    private final Clock clock;

    UnsecuredClients(Meters meters, Clock clock) {
        this.meters = meters;
        this.clock = clock;
        meters.registerLimit(LIMIT);
    }

    /** Records a connection. Run the result once when the connection has closed. */
    synchronized Runnable onConnected(String port, InetAddress address, @Nullable String program) {
        String name = program == null ? "-" : PROCESS_ID.matcher(program).replaceFirst("");
        String client = port + " " + NetUtil.toAddressString(address) + " "
                + EscapedText.of(name.substring(0, Math.min(name.length(), MAX_PROGRAM_LENGTH)));
        Use known = clients.remove(client);
        Use use = known == null ? new Use() : known;
        clients.put(client, use);
        use.connections++;
        if (known == null) {
            LOG.info("a client has connected without TLS or without a token: {}", client);
        }
        if (clients.size() > MAX_CLIENTS) {
            clients.remove(clients.keySet().iterator().next());
            meters.limitReached(LIMIT);
        }
        return () -> onClosed(use);
    }

    private synchronized void onClosed(Use use) {
        use.connections--;
        use.lastSeen = clock.instant().truncatedTo(ChronoUnit.SECONDS);
    }

    /** Returns a line for each client, with the time when it was last seen, its port, its address and its program. */
    @ReadOperation(produces = "text/plain;charset=UTF-8")
    public synchronized String text() {
        return clients.entrySet().stream()
                .map(client -> "%-20s %s\n"
                        .formatted(
                                client.getValue().connections > 0 ? "connected" : client.getValue().lastSeen,
                                client.getKey()))
                .sorted()
                .collect(Collectors.joining());
    }
}
