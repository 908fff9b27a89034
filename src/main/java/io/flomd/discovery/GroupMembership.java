package io.flomd.discovery;

import io.netty.channel.socket.DatagramChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;

/**
 * The interfaces on which one socket has joined the multicast group. A socket never leaves the group, but is replaced:
 * Java cannot name an interface that no longer exists, and Linux counts its membership against the socket's limit until
 * the socket is closed.
 *
 * @param wanted the interfaces on which joining was tried
 * @param joined those for which the kernel confirms it
 * @param refusals the name and the error for each of the others
 */
record GroupMembership(
        InetAddress group, List<NetworkInterface> wanted, List<NetworkInterface> joined, List<String> refusals) {
    /** Joins the group. Must not be called on the channel's event loop. */
    static GroupMembership join(DatagramChannel channel, InetAddress group, List<NetworkInterface> wanted) {
        List<NetworkInterface> joined = new ArrayList<>();
        List<String> refusals = new ArrayList<>();
        for (NetworkInterface next : wanted) {
            // The native transport reports some errors in the future and throws others, so it must run in a task.
            Throwable cause = channel.eventLoop()
                    .submit(() -> channel.joinGroup(new InetSocketAddress(group, 0), next)
                            .syncUninterruptibly()
                            .isSuccess())
                    .awaitUninterruptibly()
                    .cause();
            if (cause == null && KernelGroups.membersOf(group).test(next.getIndex())) {
                joined.add(next);
            } else {
                refusals.add(next.getName() + ": "
                        + (cause == null ? "the kernel does not list the membership" : DiscoverySocket.textOf(cause)));
            }
        }
        return new GroupMembership(group, wanted, List.copyOf(joined), List.copyOf(refusals));
    }

    /**
     * Whether the interfaces still have the same names, addresses and indexes, and the kernel still has every
     * membership.
     */
    boolean isCurrent(List<NetworkInterface> now) {
        return now.equals(wanted)
                && indexes(now).equals(indexes(wanted))
                && joined.stream().mapToInt(NetworkInterface::getIndex).allMatch(KernelGroups.membersOf(group));
    }

    private static List<Integer> indexes(List<NetworkInterface> interfaces) {
        return interfaces.stream().map(NetworkInterface::getIndex).toList();
    }

    List<String> joinedNames() {
        return joined.stream().map(NetworkInterface::getName).toList();
    }
}
