package io.flomd.config;

import io.flomd.server.SocketTransport;
import java.time.Duration;
import java.util.List;
import org.hibernate.validator.constraints.Range;
import org.hibernate.validator.constraints.time.DurationMax;
import org.hibernate.validator.constraints.time.DurationMin;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Limits of the lock listener.
 *
 * @param maxMessageBytes Longest message accepted from a client, in bytes.
 * @param maxConnections Maximum number of open connections; further ones are closed at once.
 * @param maxConnectionsPerSource Maximum number of open connections from one address, or one /64 network of IPv6;
 *     further ones are closed at once. 0 for no limit.
 * @param maxHandshakesPerSource Maximum number of connections of one address or /64 network that have not sent a whole
 *     message; further ones are closed at once. 0 for no limit.
 * @param maxRequestsPerSourcePerSecond Messages from one address, or one /64 network of IPv6, that the server handles
 *     per second; others wait. A lock and its release are two. 0 for no limit.
 * @param firstMessageTimeout How long a new connection may take to send its first whole message.
 * @param maxPendingAnswerBytes Bytes of unread answers after which a client is disconnected.
 * @param maxUnansweredRequests Requests of one connection that wait for their first answer; at this number the server
 *     stops reading from it.
 * @param maxPendingAnswerBytesTotal Bytes of unread answers to all clients together; above that, the server disconnects
 *     clients with more than an even share.
 * @param socketPermissions Permissions of the Unix domain socket.
 * @param shutdownFrom Addresses from which the server accepts the remote shutdown message, besides the Unix domain
 *     socket; empty for none.
 * @param drainTimeout How long holders may finish when the service shuts down; waiters are refused at once. With 0,
 *     holders have no time after a signal, and unlimited time after a shutdown message or a drain over HTTP.
 * @param eventLoops Threads that serve connections; auto for half the number of processors, and at least one.
 * @param transport System interface for the sockets of clients. io_uring is faster with many busy clients, but most
 *     containers forbid it; then the service does not start, and says why.
 * @param nodeId Number of this node, part of every session id.
 */
@ConfigurationProperties("flom.server")
public record ServerProperties(
        @DefaultValue("4096") @Range(min = 1_023, max = 1_048_576)
        int maxMessageBytes,

        @DefaultValue("auto") @Range(min = 1, max = 1_000_000)
        AutoLimit maxConnections,

        @DefaultValue("0") @Range(min = 0, max = 1_000_000) int maxConnectionsPerSource,

        @DefaultValue("0") @Range(min = 0, max = 1_000_000) int maxHandshakesPerSource,

        @DefaultValue("0") @Range(min = 0, max = 1_000_000) int maxRequestsPerSourcePerSecond,

        @DefaultValue("10s") @DurationMin(millis = 10) @DurationMax(hours = 1)
        Duration firstMessageTimeout,

        @DefaultValue("65536") @Range(min = 1_024, max = 1_073_741_824)
        int maxPendingAnswerBytes,

        @DefaultValue("64") @Range(min = 1, max = 1_000_000) int maxUnansweredRequests,

        @DefaultValue("auto") @Range(min = 1024, max = 1_099_511_627_776L)
        AutoLimit maxPendingAnswerBytesTotal,

        @DefaultValue("rwx------") @AllowedText(TextRule.PERMISSIONS)
        String socketPermissions,

        @DefaultValue({"127.0.0.0/8", "::1"}) @AllowedText(TextRule.IP_NETWORK)
        List<String> shutdownFrom,

        @DefaultValue("0ms") @DurationMin(millis = 0) @DurationMax(hours = 24)
        Duration drainTimeout,

        @DefaultValue("auto") @Range(min = 1, max = 1_024) AutoLimit eventLoops,

        @DefaultValue("epoll") @AllowedText(TextRule.TRANSPORT)
        String transport,

        @DefaultValue("0") @Range(min = 0, max = 65_535) int nodeId) {
    int eventLoops(int processors) {
        return (int) eventLoops.orElse(Math.max(1, processors / 2));
    }

    /** Returns the configured interface, or the usual one of systems other than Linux. */
    SocketTransport socketTransport() {
        return transport.equals("io_uring") ? SocketTransport.IO_URING : SocketTransport.preferred();
    }
}
