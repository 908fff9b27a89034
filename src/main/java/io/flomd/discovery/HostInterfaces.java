package io.flomd.discovery;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Snapshot of this host's interfaces.
 *
 * @param joinable interfaces that can join a group of the address family, by index
 * @param names names of the interfaces that are up, for messages
 */
record HostInterfaces(List<NetworkInterface> joinable, Set<InetAddress> addresses, List<String> names) {
    /** @param only name of the only interface that may join; null for all */
    static HostInterfaces scan(boolean ipv6, @Nullable String only) throws SocketException {
        List<NetworkInterface> joinable = new ArrayList<>();

        Set<InetAddress> addresses = new HashSet<>();
        List<String> names = new ArrayList<>();
        // Linux allows a socket to join a group on only 20 interfaces. Sort by index, so that loopback and physical
        // interfaces are joined before the many virtual interfaces of containers.
        List<NetworkInterface> inOrder = NetworkInterface.networkInterfaces()
                .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                .toList();
        for (NetworkInterface candidate : inOrder) {

            List<InetAddress> own = candidate.inetAddresses().toList();
            addresses.addAll(own);
            boolean hasFamily = own.stream().anyMatch(address -> address instanceof Inet6Address == ipv6);
            try {
                if (candidate.isUp()) {
                    names.add(candidate.getName());
                    // The multicast flag is no criterion. Loopback and some VLAN devices lack it, but Linux delivers
                    // multicast on them anyway.
                    if (hasFamily && (only == null || only.equals(candidate.getName()))) {
                        joinable.add(candidate);
                    }
                }
            } catch (SocketException gone) {
                // The interface has disappeared since it was listed, so it counts as down.
            }
        }
        return new HostInterfaces(List.copyOf(joinable), Set.copyOf(addresses), List.copyOf(names));
    }

    /** Whether the host lacks a non-loopback address of the given family (IPv6 or IPv4). */
    boolean lacks(boolean ipv6) {
        return addresses.stream()
                .noneMatch(address -> !address.isLoopbackAddress() && address instanceof Inet6Address == ipv6);
    }

    /** Whether this source address belongs to the local host. */
    boolean isOwn(InetAddress source) {
        return source.isLoopbackAddress() || addresses.contains(source);
    }
}
