package io.flomd.spring;

import io.flomd.client.ServerAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;

/**
 * The {@code flom.client} properties, which configure the application's client.
 *
 * <p>This record is not annotated with {@code ConfigurationProperties}, because the annotation processor would add its
 * properties to the metadata of the flomd service.
 *
 * @param server Host of the server, or several separated by commas, each with an optional port; or multicast:GROUP, or
 *     the path of a Unix domain socket.
 * @param lease Time for which locks outlive the last heartbeat of this application, so that they survive the failure of
 *     a node. The server's default minimum is 1s.
 * @param tryTimeout Timeout of calls that do not wait for a lock, if no server answers. They then throw an exception.
 * @param connectTimeout Timeout of a connection attempt to one address of the server.
 * @param answerTimeout Timeout of the first answer to a call that may wait for a lock.
 * @param reconnectTimeout Time for which a call that waits for a lock searches for another server after its own has
 *     failed.
 * @param tlsBundle Name of an SSL bundle of PEM files, below spring.ssl.bundle.pem. Empty for no TLS.
 * @param registry Name of the LockRegistry. Applications with the same name share its locks.
 * @param interruptOnLoss Whether to interrupt a thread when it loses a lock of the LockRegistry.
 * @param leader Leader election by Spring Integration.
 * @param shedlock Locks of ShedLock.
 */
public record FlomClientProperties(
        @DefaultValue("localhost") String server,

        @DefaultValue("30s") @DurationUnit(ChronoUnit.SECONDS)
        Duration lease,

        @DefaultValue("5s") @DurationUnit(ChronoUnit.SECONDS)
        Duration tryTimeout,

        @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS)
        Duration connectTimeout,

        @DefaultValue("30s") @DurationUnit(ChronoUnit.SECONDS)
        Duration answerTimeout,

        @DefaultValue("2m") @DurationUnit(ChronoUnit.SECONDS)
        Duration reconnectTimeout,

        @DefaultValue("") String tlsBundle,
        @DefaultValue("default") String registry,
        @DefaultValue("false") boolean interruptOnLoss,
        @DefaultValue Leader leader,
        @DefaultValue Shedlock shedlock) {
    static final String PREFIX = "flom.client";

    private static final String MULTICAST = "multicast:";
    private static final int MAX_PORT = 0xFFFF;
    /** Matches a host name, an IPv4 address, or an IPv6 address (which has at least two colons). */
    private static final Pattern HOST =
            Pattern.compile("[^\\s/:]+|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*(%[^\\s/:]+)?");

    @ConstructorBinding
    public FlomClientProperties {
        if (registry.isBlank()) {
            throw new IllegalArgumentException(PREFIX + ".registry is empty, and must name a registry");
        }
    }

    /**
     * Creates properties with the default timeouts.
     *
     * @deprecated use the constructor that also takes the timeouts
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // @InlineMe would add a dependency to applications
    public FlomClientProperties(
            String server,
            Duration lease,
            String tlsBundle,
            String registry,
            boolean interruptOnLoss,
            Leader leader,
            Shedlock shedlock) {
        this(
                server,
                lease,
                Duration.ofSeconds(5),
                Duration.ofSeconds(10),
                Duration.ofSeconds(30),
                Duration.ofMinutes(2),
                tlsBundle,
                registry,
                interruptOnLoss,
                leader,
                shedlock);
    }

    /**
     * Leader election by Spring Integration.
     *
     * @param role Name of the leader's task. One of the applications with the same role leads. Empty for no election.
     */
    public record Leader(@DefaultValue("") String role) {}

    /**
     * Locks of ShedLock.
     *
     * @param atMost Whether a lock ends after its lockAtMostFor, or only with its job or the lease of its application.
     */
    public record Shedlock(@DefaultValue("configured") JobEnd atMost) {}

    /**
     * Parses {@code flom.client.server}.
     *
     * @throws IllegalArgumentException if its value is invalid
     */
    ServerAddress address() {
        if (server.isBlank()) {
            throw new IllegalArgumentException(PREFIX + ".server is empty, and must name a host");
        } else if (server.startsWith("/")) {
            return new ServerAddress.Unix(Path.of(server));
        } else if (!server.startsWith(MULTICAST)) {
            return hosts(server);
        }
        if (hosts(server.substring(MULTICAST.length())) instanceof ServerAddress.Tcp one) {
            return new ServerAddress.Multicast(one.host(), one.port());
        }
        throw new IllegalArgumentException(PREFIX + ".server '" + server + "' names several groups, and must name one");
    }

    private ServerAddress hosts(String text) {
        ServerAddress address = ServerAddress.tcp(text, ServerAddress.DEFAULT_PORT);
        List<ServerAddress.Tcp> all = address instanceof ServerAddress.Cluster cluster
                ? cluster.nodes()
                : List.of((ServerAddress.Tcp) address);
        for (ServerAddress.Tcp one : all) {
            if (!HOST.matcher(one.host()).matches() || one.port() < 1 || one.port() > MAX_PORT) {
                throw new IllegalArgumentException(
                        PREFIX + ".server '" + server + "': '" + one + "' is no host with a port of 1 to " + MAX_PORT
                                + ", as locks1, locks1:28015 or [2001:db8::1]:28015");
            }
        }
        return address;
    }
}
