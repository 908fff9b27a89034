package io.flomd.server;

import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether root or the server's user has opened a TCP connection from this host. These are the users who can
 * read the operator's token. Only Linux reveals this. Thread-safe.
 */
final class ConnectionOwner {
    /** Linux needs a long time to list many sockets, so no event loop does that. */
    private static final Executor READER =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory("flom-connection-owner", true));

    private static final String ROOT = "0";
    private static final int LOCAL_COLUMN = 1;
    private static final int REMOTE_COLUMN = 2;
    private static final int USER_COLUMN = 7;
    private static final int INODE_COLUMN = 9;

    private ConnectionOwner() {}

    /**
     * Reports the result on the channel's event loop. It is false if the user is unknown, which is also the case when
     * the client has closed its socket.
     */
    static void check(Channel channel, Consumer<Boolean> result) {
        // Other loopback addresses are used by sidecars, which forward remote clients.
        if (channel.remoteAddress() instanceof InetSocketAddress client
                && channel.localAddress() instanceof InetSocketAddress server
                && List.of(NetUtil.LOCALHOST4, NetUtil.LOCALHOST6).contains(client.getAddress())) {
            READER.execute(() -> {
                boolean isPrivileged = channel.isOpen() && isPrivileged(sockets(), client, server);
                channel.eventLoop().execute(() -> result.accept(isPrivileged));
            });
        } else {
            channel.eventLoop().execute(() -> result.accept(false));
        }
    }

    /** @param sockets the lines of the kernel's tables of TCP sockets */
    static boolean isPrivileged(List<String> sockets, InetSocketAddress client, InetSocketAddress server) {
        String user = userOf(sockets, client, server);
        return user != null && (user.equals(ROOT) || user.equals(userOf(sockets, server, client)));
    }

    private static @Nullable String userOf(List<String> sockets, InetSocketAddress local, InetSocketAddress remote) {
        List<String> from = spellings(local);
        List<String> to = spellings(remote);
        for (String line : sockets) {
            String[] columns = line.strip().split(" +", -1);
            // A socket that its process has closed has no inode, and is listed as root's.
            if (columns.length > INODE_COLUMN
                    && from.contains(columns[LOCAL_COLUMN])
                    && to.contains(columns[REMOTE_COLUMN])
                    && !columns[INODE_COLUMN].equals("0")) {
                return columns[USER_COLUMN];
            }
        }
        return null;
    }

    /** Returns the endpoint as the tables show it. An IPv6 socket shows an IPv4 address in its mapped form. */
    private static List<String> spellings(InetSocketAddress endpoint) {
        String own = words(endpoint.getAddress().getAddress()) + ":%04X".formatted(endpoint.getPort());
        return List.of(own, words(new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1}) + own);
    }

    private static String words(byte[] bytes) {
        StringBuilder text = new StringBuilder();
        ByteBuffer words = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
        while (words.hasRemaining()) {
            text.append("%08X".formatted(words.getInt()));
        }
        return text.toString();
    }

    private static List<String> sockets() {
        List<String> lines = new ArrayList<>();
        for (String table : List.of("/proc/self/net/tcp", "/proc/self/net/tcp6")) {
            try {
                lines.addAll(Files.readAllLines(Path.of(table)));
            } catch (IOException missing) {
                // The host has no IPv6, or is not Linux.
            }
        }
        return lines;
    }
}
