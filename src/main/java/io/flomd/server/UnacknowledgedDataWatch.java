package io.flomd.server;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.uring.IoUringSocketChannel;
import io.netty.channel.uring.IoUringTcpInfo;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects a peer that has vanished while data sent to it, such as a grant, is still unacknowledged.
 *
 * <p>The kernel sends no keepalive probes while data is unacknowledged, and {@code TCP_USER_TIMEOUT} starts counting
 * only when the data is sent. Detection could therefore take twice the configured time. This class measures the time
 * since the peer's last packet instead. Use on the channel's event loop only.
 */
final class UnacknowledgedDataWatch {
    interface Peer {
        boolean owesAcknowledgement();

        /** Time since the last packet of the peer, in milliseconds. */
        long silentMillis();
    }

    /** Peer of a TCP connection, as Linux describes it ({@code TCP_INFO}). */
    private record TcpPeer(
            Runnable update, LongSupplier unacked, LongSupplier lastAckMillis, LongSupplier lastDataMillis)
            implements Peer {
        @Override
        public boolean owesAcknowledgement() {
            update.run();
            return unacked.getAsLong() > 0;
        }

        @Override
        public long silentMillis() {
            update.run();
            return Math.min(lastAckMillis.getAsLong(), lastDataMillis.getAsLong());
        }
    }

    private final Channel channel;
    private final Peer peer;
    private final long detectionMillis;
    private final Runnable onVanished;
    private @Nullable ScheduledFuture<?> check;

    /**
     * Creates a watch that runs {@code onVanished} once, when a peer with unacknowledged data has been silent for the
     * detection time.
     */
    UnacknowledgedDataWatch(Channel channel, Peer peer, Duration detectionTime, Runnable onVanished) {
        this.channel = channel;
        this.peer = peer;
        this.detectionMillis = detectionTime.toMillis();
        this.onVanished = onVanished;
    }

    /**
     * Returns a watch for the channel, or null if {@code TCP_INFO} is not available, as for Unix domain sockets and
     * {@link SocketTransport#NIO}.
     */
    static @Nullable UnacknowledgedDataWatch of(Channel channel, Duration detectionTime, Runnable onVanished) {
        Peer peer = null;
        if (channel instanceof EpollSocketChannel tcp) {
            EpollTcpInfo info = new EpollTcpInfo();
            peer = new TcpPeer(() -> tcp.tcpInfo(info), info::unacked, info::lastAckRecv, info::lastDataRecv);
        } else if (channel instanceof IoUringSocketChannel tcp) {
            IoUringTcpInfo info = new IoUringTcpInfo();
            peer = new TcpPeer(() -> tcp.tcpInfo(info), info::unacked, info::lastAckRecv, info::lastDataRecv);
        }
        return peer == null ? null : new UnacknowledgedDataWatch(channel, peer, detectionTime, onVanished);
    }

    /**
     * Whether the peer is still alive after the kernel has timed out its connection. A vanished peer has been silent
     * for almost the whole detection time. A peer that is alive but not reading still answers the kernel's window
     * probes, and has been silent for at most half of the detection time. The threshold of three quarters separates the
     * two cases.
     */
    boolean isPeerAlive() {
        return peer.silentMillis() < detectionMillis / 4 * 3;
    }

    /**
     * Called after data was sent to the peer. Schedules a check that the peer acknowledges the data, unless a check is
     * already scheduled.
     */
    void sent() {
        if (check == null) {
            schedule();
        }
    }

    void cancel() {
        if (check != null) {
            check.cancel(false);
            check = null;
        }
    }

    private void schedule() {
        if (channel.isOpen()) {
            long leftMillis = Math.max(0, detectionMillis - peer.silentMillis());
            check = channel.eventLoop().schedule(this::check, leftMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void check() {
        check = null;
        if (!channel.isOpen() || !peer.owesAcknowledgement()) {
            return;
        }
        if (peer.silentMillis() >= detectionMillis) {
            onVanished.run();
        } else {
            schedule();
        }
    }
}
