package io.flomd.spring;

import io.flomd.client.ClientToken;
import io.flomd.client.ServerAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;

/**
 * The {@code flom.client} properties, which configure the application's client.
 *
 * <p>Inject this bean to read the properties. The constructors and record patterns of this record and of its nested
 * records are not supported API, because each new property changes them.
 *
 * <p>This record is not annotated with {@code ConfigurationProperties}, because the annotation processor would add its
 * properties to the metadata of the flomd service.
 *
 * @param server Address of the server: a host with an optional port, a comma-separated list of cluster nodes,
 *     multicast:GROUP, or the path of a Unix domain socket.
 * @param lease Time to live of the application's lease. Locks survive a node failure, or an outage of less than half
 *     this time. The server's default minimum is 1s. Unless it is set, scheduled jobs have a lease of two minutes if
 *     their period is at least five minutes.
 * @param tryTimeout Timeout of a call that does not wait for a busy lock. If no server answers in time, the call throws
 *     an exception.
 * @param connectTimeout Timeout for connecting to one address of the server.
 * @param answerTimeout Timeout for the server's first answer to a call that may wait for a lock.
 * @param reconnectTimeout How long a call that may wait for its lock waits for a server.
 * @param tlsBundle Name of a PEM SSL bundle under spring.ssl.bundle.pem. Leave empty to connect without TLS.
 * @param registry Name of the LockRegistry. Applications that use the same name share their locks.
 * @param interruptOnLoss Whether to interrupt a thread when it loses a lock of the LockRegistry.
 * @param leader Leader election with Spring Integration.
 * @param shedlock Settings for ShedLock.
 * @param token Token for a server that requires one. It enables TLS, with verification of the host name.
 * @param tokenFile File with the token. It is read for each new connection.
 * @param caFile PEM file with the certificate authorities to trust when a token is used. The default is the trust store
 *     of the JVM.
 * @param crashDetection Whether the server frees the locks a second after this process has ended. Turn this on only if
 *     no child process or database statement can outlive the process.
 * @param jpaRefresh What a locked call does with JPA entities that have changed since they were read: refresh them
 *     unless that hides a conflict (safe), also adopt new versions and deletions (adopt), or nothing (off).
 * @param serviceName With multicast, the service name of the server. The client ignores all other servers.
 * @param maxOutageWaiters How many calls with a wait time of at most 30s wait for a server once an outage has lasted
 *     longer than that wait time. Further ones fail at once. Unless it is set, it turns away only web requests.
 * @param stopTime How long the application needs to stop its work after the loss of a lock. After a revocation, the
 *     next holder waits this long and two seconds more, or until the lock is released.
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

        @DefaultValue("6m") @DurationUnit(ChronoUnit.SECONDS)
        Duration reconnectTimeout,

        @DefaultValue("") String tlsBundle,
        @DefaultValue("default") String registry,
        @DefaultValue("false") boolean interruptOnLoss,
        @DefaultValue Leader leader,
        @DefaultValue Shedlock shedlock,
        @DefaultValue("") String token,
        @DefaultValue("") String tokenFile,
        @DefaultValue("") String caFile,
        @DefaultValue("false") boolean crashDetection,
        @DefaultValue("safe") JpaRefresh jpaRefresh,
        @DefaultValue("") String serviceName,
        @DefaultValue("3") int maxOutageWaiters,

        @DefaultValue("5s") @DurationUnit(ChronoUnit.SECONDS)
        Duration stopTime) {
    static final String PREFIX = "flom.client";

    private static final String MULTICAST = "multicast:";
    private static final int MAX_PORT = 0xFFFF;
    /** Matches a host name, an IPv4 address, or an IPv6 address (which has at least two colons). */
    private static final Pattern HOST =
            Pattern.compile("[^\\s/:]+|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*(%[^\\s/:]+)?");

    public FlomClientProperties {
        if (registry.isBlank()) {
            throw new IllegalArgumentException(PREFIX + ".registry must not be empty");
        }
    }

    /**
     * Leader election with Spring Integration.
     *
     * @param role Name of the role for which a leader is elected. One of the applications with the same role becomes
     *     the leader. Leave empty to disable the election.
     */
    public record Leader(@DefaultValue("") String role) {}

    /**
     * Settings for ShedLock.
     *
     * @param atMost Whether a lock expires after its lockAtMostFor (configured), or is held until the job finishes or
     *     the application's lease expires (lease).
     */
    public record Shedlock(@DefaultValue("configured") JobEnd atMost) {}

    /**
     * Parses {@code flom.client.server}.
     *
     * @throws IllegalArgumentException if its value is invalid
     */
    ServerAddress address() {
        if (server.isBlank()) {
            throw new IllegalArgumentException(PREFIX + ".server is empty; it must name a host");
        } else if (!serviceName.isBlank() && !server.startsWith(MULTICAST)) {
            throw new IllegalArgumentException(PREFIX + ".service-name '" + serviceName
                    + "' has no effect with the server '" + server + "'; use multicast:GROUP, or omit the name");
        } else if (server.startsWith("/")) {
            return new ServerAddress.Unix(Path.of(server));
        } else if (!server.startsWith(MULTICAST)) {
            return hosts(server);
        }
        if (hosts(server.substring(MULTICAST.length())) instanceof ServerAddress.Tcp one) {
            return new ServerAddress.Multicast(one.host(), one.port());
        }
        throw new IllegalArgumentException(PREFIX + ".server '" + server + "' must name only one multicast group");
    }

    @Nullable
    ClientToken clientToken() {
        Path authority = caFile.isBlank() ? null : Path.of(caFile);
        if (token.isBlank() != tokenFile.isBlank()) {
            return token.isBlank()
                    ? ClientToken.ofFile(authority, Path.of(tokenFile))
                    : ClientToken.of(authority, token);
        }
        if (!token.isBlank() || authority != null) {
            throw new IllegalArgumentException("set exactly one of " + PREFIX + ".token and " + PREFIX
                    + ".token-file; ca-file has no effect without them");
        }
        return null;
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "FlomClientProperties[server=" + server + ", lease=" + lease + ", registry=" + registry + "]";
    }

    private ServerAddress hosts(String text) {
        ServerAddress address = ServerAddress.tcp(text, ServerAddress.DEFAULT_PORT);
        List<ServerAddress.Tcp> all = address instanceof ServerAddress.Cluster cluster
                ? cluster.nodes()
                : List.of((ServerAddress.Tcp) address);
        for (ServerAddress.Tcp one : all) {
            if (!HOST.matcher(one.host()).matches() || one.port() < 1 || one.port() > MAX_PORT) {
                throw new IllegalArgumentException(PREFIX + ".server '" + server + "': '" + one
                        + "' is not a host with an optional port from 1 to " + MAX_PORT
                        + ", such as locks1, locks1:28015 or [2001:db8::1]:28015");
            }
        }
        return address;
    }
}
