package io.flomd.config.settings;

import io.flomd.access.AccessRuleException;
import io.flomd.access.AccessRules;
import io.flomd.engine.LeaseBounds;
import io.flomd.text.EscapedText;
import java.time.Duration;
import java.util.List;
import org.hibernate.validator.constraints.Range;
import org.hibernate.validator.constraints.time.DurationMax;
import org.hibernate.validator.constraints.time.DurationMin;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** The settings under {@code flom}, with one record for each section. The larger sections have their own files. */
public final class FlomProperties {
    private FlomProperties() {}

    /**
     * The addresses that the server listens on. These settings correspond to the [Daemon] section of flom.conf.
     *
     * @param unicastAddress Host name or address on which the server accepts lock clients. Use 0.0.0.0 or :: for all
     *     addresses.
     * @param unicastPort TCP port for lock clients; 0 selects a free port.
     * @param multicastAddress Multicast group for discovery queries. An empty value disables discovery.
     * @param multicastPort UDP port for discovery queries; 0 selects a free port.
     * @param lifespan A server without clients or resources exits within this many milliseconds. If the value is 0 or
     *     less, the server keeps running.
     * @param socketName Path of an optional Unix domain socket for local clients.
     */
    @ConfigurationProperties("flom.daemon")
    public record Daemon(
            @DefaultValue("127.0.0.1") @AllowedText(TextRule.HOST)
            String unicastAddress,

            @DefaultValue("28015") @Range(min = 0, max = 65_535)
            int unicastPort,

            @DefaultValue("239.255.0.1") @AllowedText(TextRule.MULTICAST_GROUP)
            String multicastAddress,

            @DefaultValue("28015") @Range(min = 0, max = 65_535)
            int multicastPort,

            @DefaultValue("-1") @Range(min = Integer.MIN_VALUE, max = Integer.MAX_VALUE)
            int lifespan,

            @DefaultValue("") @AllowedText(TextRule.SOCKET_PATH)
            String socketName) {}

    /**
     * Multicast and TCP keepalive settings, which correspond to the [Network] section of flom.conf. The server accepts
     * the three discovery settings only so that it can share a file with its clients.
     *
     * @param networkInterface Interface on which the server joins the multicast group. By default, the server joins the
     *     group on all interfaces.
     * @param discoveryAttempts Number of discovery queries that a client sends.
     * @param discoveryTimeout Milliseconds that a client waits for a reply to each query; 0 means no timeout.
     * @param discoveryTtl IP time to live of a client's discovery queries.
     * @param tcpKeepaliveTime Idle time, in seconds, before the first keepalive probe.
     * @param tcpKeepaliveIntvl Seconds between keepalive probes.
     * @param tcpKeepaliveProbes Number of unanswered probes after which the server closes a connection and releases
     *     that client's locks.
     */
    @ConfigurationProperties("flom.network")
    public record Network(
            @DefaultValue("") @AllowedText(TextRule.INTERFACE)
            String networkInterface,

            @DefaultValue("2") @Range(min = 1, max = Integer.MAX_VALUE)
            int discoveryAttempts,

            @DefaultValue("500") @Range(min = 0, max = Integer.MAX_VALUE)
            int discoveryTimeout,

            @DefaultValue("1") @Range(min = 1, max = 255) int discoveryTtl,

            @DefaultValue("60") @Range(min = 1, max = 32_767)
            int tcpKeepaliveTime,

            @DefaultValue("10") @Range(min = 1, max = 32_767)
            int tcpKeepaliveIntvl,

            @DefaultValue("6") @Range(min = 1, max = 127) int tcpKeepaliveProbes) {}

    /**
     * How the server replies to multicast discovery queries.
     *
     * @param enabled Whether the server replies to discovery queries.
     * @param serviceName Name of this lock service, the same on all nodes of a cluster. Clients that are given the name
     *     ignore all other servers, and clients without a name refuse this one.
     * @param welcomeUnnamedClients Whether clients without a service name may use this server although it has one. Set
     *     it while you give the name to the clients of a live service.
     * @param advertisedAddress Host name or address that the server announces to clients. By default, the server
     *     announces the address that it listens on.
     * @param maxDatagramsPerSecond Maximum number of datagrams read per second. The kernel buffers or drops the rest.
     * @param maxRepliesPerSecond Maximum number of replies per second to all addresses combined.
     * @param maxRepliesPerSourcePerSecond Maximum number of replies per second to one address.
     */
    @ConfigurationProperties("flom.discovery")
    public record Discovery(
            @DefaultValue("true") boolean enabled,

            @DefaultValue("") @AllowedText(TextRule.SERVICE_NAME)
            String serviceName,

            @DefaultValue("false") boolean welcomeUnnamedClients,

            @DefaultValue("") @AllowedText(TextRule.HOST_OR_EMPTY)
            String advertisedAddress,

            @DefaultValue("5000") @Range(min = 1, max = 1_000_000)
            int maxDatagramsPerSecond,

            @DefaultValue("1000") @Range(min = 1, max = 1_000_000)
            int maxRepliesPerSecond,

            @DefaultValue("100") @Range(min = 1, max = 1_000_000)
            int maxRepliesPerSourcePerSecond) {
        /**
         * Checks the settings that depend on each other.
         *
         * @throws StartException if they do not fit together
         */
        public void check() {
            if (welcomeUnnamedClients && serviceName.isEmpty()) {
                throw new StartException(
                        "flom.discovery.welcome-unnamed-clients = true has no effect without a service name; set flom.discovery.service-name, or remove it");
            }
        }
    }

    /**
     * Rules that allow or deny the requests of clients.
     *
     * @param rules Up to 100 rules, such as "deny what=shutdown|discover from=192.0.2.0/24". The first matching rule
     *     applies. A request that matches no rule is allowed.
     * @param dryRun If true, requests that a rule would deny are logged and counted, but still allowed.
     */
    @ConfigurationProperties("flom.access")
    public record Access(
            @DefaultValue({}) @AllowedText(TextRule.ACCESS_RULE)
            List<String> rules,

            @DefaultValue("false") boolean dryRun) {
        /**
         * Parses the rules.
         *
         * @throws StartException if a rule is invalid; the message gives the rule's index, its text and the allowed
         *     syntax
         */
        public AccessRules read() {
            try {
                return AccessRules.of(rules);
            } catch (AccessRuleException e) {
                throw new StartException(EscapedText.of("flom.access." + e.getMessage()), e);
            }
        }
    }

    /**
     * Limits of the HTTP server.
     *
     * @param allowedHosts Names accepted in the Host header, in addition to IP addresses, localhost, this host's name
     *     and the service name.
     * @param maxListings Maximum number of lock listings served concurrently. Further requests get status 503.
     * @param maxHttpConnections Maximum number of HTTP connections, excluding long polls and streams. At this limit,
     *     each new connection evicts the one that has been idle longest.
     * @param idleTimeout Time after which an idle HTTP connection is closed. A load balancer's idle timeout must be
     *     shorter than this.
     * @param stopTimeout Time allowed for active HTTP requests to finish at the end of a shutdown.
     */
    @ConfigurationProperties("flom.http")
    public record Http(
            @DefaultValue({}) @AllowedText(TextRule.HOST) List<String> allowedHosts,
            @DefaultValue("8") @Range(min = 1, max = 1_000) int maxListings,

            @DefaultValue("256") @Range(min = 1, max = 100_000)
            int maxHttpConnections,

            @DefaultValue("75s") @DurationMin(millis = 10) @DurationMax(hours = 1)
            Duration idleTimeout,

            @DefaultValue("1s") @DurationMin(millis = 0) @DurationMax(hours = 1)
            Duration stopTimeout) {}

    /**
     * Limits on leases, which hold locks independently of a connection.
     *
     * @param minTtl Shortest lease TTL that a client can request.
     * @param maxTtl Longest lease TTL that a client can request.
     * @param maxHold Longest wait time, hold time or keep time that a request can specify.
     * @param maxPolls Maximum number of concurrent long polls. Further requests get status 503.
     * @param maxStreams Maximum number of event streams of leases. At this limit, a holder takes the place of a client
     *     that holds no lock, and other requests get status 503.
     * @param crashDelay Time for which the locks of a crashed client stay held, so that its last writes can arrive.
     */
    @ConfigurationProperties("flom.lease")
    public record Lease(
            @DefaultValue("1s") @DurationMin(millis = 100) @DurationMax(hours = 24)
            Duration minTtl,

            @DefaultValue("24h") @DurationMin(millis = 100) @DurationMax(days = 365)
            Duration maxTtl,

            @DefaultValue("7d") @DurationMin(seconds = 1) @DurationMax(days = 365)
            Duration maxHold,

            @DefaultValue("1000") @Range(min = 1, max = 1_000_000)
            int maxPolls,

            @DefaultValue("1000") @Range(min = 1, max = 1_000_000)
            int maxStreams,

            @DefaultValue("1s") @DurationMin(millis = 0) @DurationMax(days = 365)
            Duration crashDelay) {
        public LeaseBounds bounds() {
            return new LeaseBounds(minTtl, maxTtl, maxHold, crashDelay);
        }
    }

    /**
     * Authentication for the HTTP API, limits on its events, and the console's environment label.
     *
     * @param readerToken Bearer token that lets remote clients view locks.
     * @param readerTokenFile File that contains the reader token.
     * @param clientToken Bearer token that lets remote clients take locks over HTTP and view their own locks.
     * @param clientTokenFile File that contains the client token.
     * @param clientsFile File with the name and the token of a client on each line. These tokens are valid on both
     *     ports.
     * @param operatorToken Bearer token that lets remote clients release any lock and close any session.
     * @param operatorTokenFile File that contains the operator token.
     * @param tokenDirectory Directory in which the server stores a generated operator token at startup. The flom
     *     command finds the token only if this setting is auto. In that case, the server uses /run/flomd if that
     *     directory exists. Otherwise, it uses flomd-USER in the temporary directory.
     * @param trustLoopback Whether clients on 127.0.0.1 or ::1 can view and take locks without a token. Set it to false
     *     if a local proxy forwards remote requests.
     * @param maxWrongTokens Number of distinct wrong tokens that one address is allowed to try per minute. Further
     *     attempts are delayed, and fail with status 429 if the token is wrong.
     * @param maxEventStreams Maximum number of open event streams. Further requests get status 503.
     * @param maxKeptEvents Number of events that the server retains so that interrupted event streams can resume. The
     *     same limit also applies to resource histories and timelines.
     * @param environmentName Label that the console shows for this environment, such as Production.
     * @param environmentColor Color of the environment label. In YAML, quote a value that starts with #.
     */
    @ConfigurationProperties("flom.admin")
    public record Admin(
            @DefaultValue("") @AllowedText(TextRule.TOKEN) String readerToken,
            @DefaultValue("") @AllowedText(TextRule.FILE) String readerTokenFile,
            @DefaultValue("") @AllowedText(TextRule.TOKEN) String clientToken,
            @DefaultValue("") @AllowedText(TextRule.FILE) String clientTokenFile,

            @DefaultValue("") @AllowedText(TextRule.FILE) String clientsFile,
            @DefaultValue("") @AllowedText(TextRule.TOKEN) String operatorToken,
            @DefaultValue("") @AllowedText(TextRule.FILE) String operatorTokenFile,

            @DefaultValue("auto") @AllowedText(TextRule.TOKEN_FOLDER)
            String tokenDirectory,

            @DefaultValue("true") boolean trustLoopback,

            @DefaultValue("10") @Range(min = 1, max = 1_000_000)
            int maxWrongTokens,

            @DefaultValue("16") @Range(min = 1, max = 1_000) int maxEventStreams,

            @DefaultValue("10000") @Range(min = 1_000, max = 10_000_000)
            int maxKeptEvents,

            @DefaultValue("") @AllowedText(TextRule.ENVIRONMENT)
            String environmentName,

            @DefaultValue("") @AllowedText(TextRule.COLOR) String environmentColor) {}

    /**
     * Limits that keep logging from slowing down the server.
     *
     * @param maxQueuedLines Maximum number of lines buffered while the log output is blocked.
     * @param maxLinesPerSecond Maximum number of warnings or errors per second from one log statement. A single client
     *     address gets at most a quarter of this limit.
     */
    @ConfigurationProperties("flom.logging")
    public record Logging(
            @DefaultValue("1000") @Range(min = 1, max = 1_000_000)
            int maxQueuedLines,

            @DefaultValue("20") @Range(min = 1, max = 1_000_000)
            int maxLinesPerSecond) {}

    /**
     * Optional metrics.
     *
     * @param resources Resources that get their own holder and waiter gauges. Each name creates additional time series,
     *     so keep the list short.
     */
    @ConfigurationProperties("flom.metrics")
    public record Metrics(
            @DefaultValue({}) @AllowedText(TextRule.RESOURCE)
            List<String> resources) {}

    /**
     * Distributed tracing of locks. Spring Boot's tracing settings determine where the spans are sent.
     *
     * @param enabled Whether the server creates tracing spans while clients wait for locks and hold them.
     * @param maxTracedLocks Maximum number of held or requested locks that are traced at one time.
     */
    @ConfigurationProperties("flom.tracing")
    public record Tracing(
            @DefaultValue("false") boolean enabled,

            @DefaultValue("2000") @Range(min = 1, max = 1_000_000)
            int maxTracedLocks) {}
}
