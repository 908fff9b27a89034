package io.flomd.discovery;

import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.socket.DatagramChannel;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the network interfaces on which a socket has joined the multicast group. Use on the socket's event loop only.
 */
final class GroupMembership {
    private static final Logger log = LoggerFactory.getLogger(GroupMembership.class);

    private final DatagramChannel channel;
    private final InetSocketAddress group;

    /**
     * The interfaces on which the socket has joined the group, keyed by interface index. The name would not work as a
     * key, because an interface that is deleted and recreated keeps its name but must join the group again.
     */
    private final TreeMap<Integer, NetworkInterface> joined = new TreeMap<>();

    private final Set<Integer> refused = new HashSet<>();
    /** The interface name and error message of the last failed join; null if no join has failed. */
    @Nullable
    String lastRefusal;

    GroupMembership(DatagramChannel channel, InetSocketAddress group) {
        this.channel = channel;
        this.group = group;
    }

    /**
     * Leaves the multicast group on interfaces that were removed or whose addresses have changed, and then joins the
     * group on each wanted interface that is not a member. An interface that is merely down stays a member, because the
     * kernel restores the membership when it comes up.
     *
     * @param existing indexes of all interfaces, up or down
     */
    void follow(List<NetworkInterface> wanted, Set<Integer> existing) {
        Iterator<NetworkInterface> current = joined.values().iterator();
        while (current.hasNext()) {
            NetworkInterface old = current.next();
            boolean isOther = wanted.stream().anyMatch(now -> now.getIndex() == old.getIndex() && !now.equals(old));
            if (isOther || !existing.contains(old.getIndex())) {
                // Leaving the group fails if the interface no longer exists. In that case, the operating system has
                // already ended the membership.
                boolean left = failure(() -> channel.leaveGroup(group, old)) == null;
                current.remove();
                log.info("{} multicast group {} on {}", left ? "Left" : "Lost", group.getHostString(), old.getName());
            }
        }
        refused.retainAll(wanted.stream().map(NetworkInterface::getIndex).toList());
        for (NetworkInterface now : wanted) {
            if (!joined.containsKey(now.getIndex())) {
                join(now);
            }
        }
    }

    private void join(NetworkInterface wanted) {
        Throwable cause = failure(() -> channel.joinGroup(group, wanted));
        if (cause == null) {
            joined.put(wanted.getIndex(), wanted);
            refused.remove(wanted.getIndex());
            log.info("joined multicast group {} on {}", group.getHostString(), wanted.getName());
            return;
        }
        lastRefusal = wanted.getName() + ": " + DiscoverySocket.textOf(cause);
        if (refused.add(wanted.getIndex())) {
            log.warn("cannot join multicast group {} on {}", group.getHostString(), lastRefusal);
        }
    }

    /**
     * Runs the call on the event loop, and returns its failure, or null if it succeeded. Both exceptions and the
     * returned future are checked, because the native transport reports errors in both ways.
     */
    private static @Nullable Throwable failure(Supplier<ChannelFuture> call) {
        try {
            return call.get().cause();
        } catch (ChannelException e) {
            return e;
        }
    }

    List<String> joinedNames() {
        return joined.values().stream().map(NetworkInterface::getName).toList();
    }
}
