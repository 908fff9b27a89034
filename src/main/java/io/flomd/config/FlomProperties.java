package io.flomd.config;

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

/** Settings below {@code flom}, a record for each section. Larger sections have files of their own. */
public final class FlomProperties {
    private FlomProperties() {}

    /**
     * Where clients find the server: section [Daemon] of flom.conf.
     *
     * @param unicastAddress Host name or address of the lock listener; 0.0.0.0 or :: for every address of this host.
     * @param unicastPort TCP port of the lock listener; 0 for any free one.
     * @param multicastAddress Multicast group on which clients look for the server; empty for no discovery.
     * @param multicastPort UDP port on which clients look for the server; 0 for any free one.
     * @param lifespan Milliseconds without any client or resource after which the server shuts down; 0 or less for
     *     never.
     * @param socketName Path of a Unix domain socket for clients on this host; empty for none.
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
     * Use of the network: section [Network] of flom.conf. The three discovery keys are for clients; the server accepts
     * them, so that both can share a file.
     *
     * @param networkInterface The only interface on which the server joins the multicast group; empty for all.
     * @param discoveryAttempts How often a client asks the group for the server.
     * @param discoveryTimeout Milliseconds that a client waits for an answer to each query; 0 for ever.
     * @param discoveryTtl TTL of a client's query: the number of routers that it may pass, plus one.
     * @param tcpKeepaliveTime Seconds of silence on a connection before the first keepalive probe.
     * @param tcpKeepaliveIntvl Seconds between keepalive probes.
     * @param tcpKeepaliveProbes Unanswered keepalive probes after which the connection is closed and its locks are
     *     free.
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
     * Answers for clients that look for the server.
     *
     * @param enabled Whether the service answers discovery queries.
     * @param advertisedAddress Host name or address in answers to clients, for example that of the host of a container;
     *     empty for the address of the lock listener.
     * @param maxDatagramsPerSecond Datagrams read per second, queries or not. Others wait in the buffer of the system,
     *     which drops those that do not fit.
     * @param maxRepliesPerSecond Answers per second to all clients together.
     * @param maxRepliesPerSourcePerSecond Answers per second to one address.
     */
    @ConfigurationProperties("flom.discovery")
    public record Discovery(
            @DefaultValue("true") boolean enabled,

            @DefaultValue("") @AllowedText(TextRule.HOST_OR_EMPTY)
            String advertisedAddress,

            @DefaultValue("5000") @Range(min = 1, max = 1_000_000)
            int maxDatagramsPerSecond,

            @DefaultValue("1000") @Range(min = 1, max = 1_000_000)
            int maxRepliesPerSecond,

            @DefaultValue("100") @Range(min = 1, max = 1_000_000)
            int maxRepliesPerSourcePerSecond) {}

    /**
     * Access rules.
     *
     * @param rules Ordered rules, at most 100, such as "deny what=shutdown|discover from=192.0.2.0/24". The first
     *     matching rule decides; a request without one is allowed.
     * @param dryRun Whether the service only logs and counts what the rules would refuse.
     */
    @ConfigurationProperties("flom.access")
    public record Access(
            @DefaultValue({}) @AllowedText(TextRule.ACCESS_RULE)
            List<String> rules,

            @DefaultValue("false") boolean dryRun) {
        /**
         * Parses the rules.
         *
         * @throws StartException if a rule is not valid; names its index and value, and what is allowed
         */
        AccessRules read() {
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
     * @param allowedHosts Further host names that HTTP accepts, besides IP addresses, localhost and the name of this
     *     host. Refusing others keeps web pages from reading locks under their own name.
     * @param maxListings Lists of locks that clients read at the same time; further requests get 503 and Retry-After.
     * @param maxHttpConnections Maximum number of open HTTP connections; a further one replaces the one that has been
     *     idle longest.
     * @param idleTimeout Time after which an idle HTTP connection is closed: no request arrives, and no answer is read.
     *     A load balancer must close idle connections sooner.
     * @param stopTimeout Time for HTTP requests to finish when the service stops, after all locks have ended. Then
     *     their connections are closed.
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
     * Limits of leases, which hold locks without a connection.
     *
     * @param minTtl Shortest time that a lease may live without renewal.
     * @param maxTtl Longest time that a lease may live without renewal.
     * @param maxHold Longest time that a request may wait, hold a lock, or keep it from others.
     * @param maxPolls Maximum number of clients that wait for answers about leases, including streams of their events;
     *     further ones get 503.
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
            int maxPolls) {
        LeaseBounds bounds() {
            return new LeaseBounds(minTtl, maxTtl, maxHold);
        }
    }

    /**
     * Who may see and change locks over HTTP, and limits for events.
     *
     * @param readerToken Bearer token for clients on other hosts that may see locks.
     * @param readerTokenFile File with that token; read again when it has changed.
     * @param clientToken Bearer token for clients on other hosts that may take locks over HTTP. They see only their own
     *     locks.
     * @param clientTokenFile File with that token; read again when it has changed.
     * @param operatorToken Bearer token for clients on other hosts that may release locks and end sessions.
     * @param operatorTokenFile File with that token; read again when it has changed.
     * @param tokenDirectory Folder for the operator token that the service creates for its own user at each start. auto
     *     is /run/flomd if that exists, else flomd-USER in the temporary folder; the flom command looks only there.
     * @param trustLoopback Whether programs on this host, which connect from 127.0.0.1 or ::1, may see and take locks
     *     without a token. Set false if a proxy on this host forwards requests, because the service cannot tell its
     *     clients from local programs.
     * @param maxWrongTokens Number of different wrong tokens per address and minute. After that, requests with another
     *     token from there wait a second or longer, and get 429 if the token is wrong.
     * @param maxEventStreams Maximum number of open event streams; further ones get 503.
     * @param maxKeptEvents Number of events that are kept for streams that resume. The histories and the timelines of
     *     resources each have the same limit.
     * @param environmentName Name of this environment, such as Production. The console shows it, so that operators do
     *     not end locks in the wrong one.
     * @param environmentColor Colour of that name in the console. A colour that begins with # needs quotes in YAML.
     */
    @ConfigurationProperties("flom.admin")
    public record Admin(
            @DefaultValue("") @AllowedText(TextRule.TOKEN) String readerToken,
            @DefaultValue("") @AllowedText(TextRule.FILE) String readerTokenFile,
            @DefaultValue("") @AllowedText(TextRule.TOKEN) String clientToken,
            @DefaultValue("") @AllowedText(TextRule.FILE) String clientTokenFile,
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
     * Limits of the log output.
     *
     * @param maxQueuedLines Lines that wait while the output is blocked; more are dropped and counted.
     * @param maxLinesPerSecond Warnings and errors of one kind per second, at most a quarter of them about one source;
     *     more are dropped and counted.
     */
    @ConfigurationProperties("flom.logging")
    public record Logging(
            @DefaultValue("1000") @Range(min = 1, max = 1_000_000)
            int maxQueuedLines,

            @DefaultValue("20") @Range(min = 1, max = 1_000_000)
            int maxLinesPerSecond) {}

    /**
     * Optional meters.
     *
     * @param resources Resources with their own gauges, labelled with their names. Name only a few, because each
     *     creates new series.
     */
    @ConfigurationProperties("flom.metrics")
    public record Metrics(
            @DefaultValue({}) @AllowedText(TextRule.RESOURCE)
            List<String> resources) {}

    /**
     * Traces of locks. Spring's own keys set their destination.
     *
     * @param enabled Whether waiting for locks and holding them is traced; requires libraries that the jar does not
     *     contain.
     * @param maxTracedLocks Maximum number of locks, held or awaited, that are traced at the same time; flom.limits
     *     counts the others.
     */
    @ConfigurationProperties("flom.tracing")
    public record Tracing(
            @DefaultValue("false") boolean enabled,

            @DefaultValue("2000") @Range(min = 1, max = 1_000_000)
            int maxTracedLocks) {}
}
