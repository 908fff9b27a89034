package io.flomd.config.settings;

import io.flomd.server.SocketTransport;
import java.time.Duration;
import java.util.List;
import org.hibernate.validator.constraints.Range;
import org.hibernate.validator.constraints.time.DurationMax;
import org.hibernate.validator.constraints.time.DurationMin;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Limits and options of the listener that serves FLoM's protocol.
 *
 * @param maxMessageBytes Maximum size of a client message, in bytes.
 * @param maxConnections Maximum number of open connections. Further connections are closed immediately.
 * @param maxConnectionsPerSource Maximum number of open connections from one source; 0 means no limit.
 * @param maxHandshakesPerSource Per-source limit on connections that have not yet sent a complete message; 0 means no
 *     limit.
 * @param maxRequestsPerSourcePerSecond Maximum number of messages per second from one source; 0 means no limit. Further
 *     messages are delayed. Taking a lock counts as one message, and releasing it counts as another.
 * @param firstMessageTimeout How long the server waits for a new connection's first complete message.
 * @param maxPendingAnswerBytes Maximum size of one client's unread responses, in bytes. A client that exceeds this
 *     limit is disconnected.
 * @param maxUnansweredRequests The server pauses reading from a connection that has this many unanswered requests.
 * @param maxPendingAnswerBytesTotal Maximum total size of all clients' unread responses, in bytes. When this limit is
 *     exceeded, the server disconnects clients that use more than their fair share (this limit divided by
 *     max-connections).
 * @param socketPermissions File permissions of the Unix domain socket.
 * @param shutdownFrom Networks from which every client may shut the server down. Clients of the Unix domain socket may
 *     always do so, as may root and the server's user on loopback. Access rules take precedence.
 * @param drainTimeout How long the server waits for lock holders to finish during a shutdown. If the value is 0, a
 *     signal stops the server immediately, but after a shutdown message or an HTTP drain request, the server waits
 *     indefinitely for holders.
 * @param eventLoops Number of threads that serve connections; auto means half the number of processors.
 * @param transport Linux I/O interface: epoll or io_uring. With many busy clients, io_uring is faster. However, most
 *     containers block io_uring, and the server then fails to start.
 * @param nodeId Number that a server in memory includes in session IDs.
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

        @DefaultValue @AllowedText(TextRule.IP_NETWORK) List<String> shutdownFrom,

        @DefaultValue("0ms") @DurationMin(millis = 0) @DurationMax(hours = 24)
        Duration drainTimeout,

        @DefaultValue("auto") @Range(min = 1, max = 1_024) AutoLimit eventLoops,

        @DefaultValue("epoll") @AllowedText(TextRule.TRANSPORT)
        String transport,

        @DefaultValue("0") @Range(min = 0, max = 65_535) int nodeId) {
    public int eventLoops(int processors) {
        return (int) eventLoops.orElse(Math.max(1, processors / 2));
    }

    /** Returns io_uring if it is configured, and otherwise the best transport that this platform has. */
    public SocketTransport socketTransport() {
        return transport.equals("io_uring") ? SocketTransport.IO_URING : SocketTransport.preferred();
    }
}
