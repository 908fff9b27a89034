package io.flomd.discovery;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/** Reads from Linux on which interfaces this host is a member of a multicast group. */
final class KernelGroups {
    private KernelGroups() {}

    /** Returns a test for the index of an interface. On a system that does not tell, it accepts every index. */
    static IntPredicate membersOf(InetAddress group) {
        boolean isIpv6 = group instanceof Inet6Address;
        // Linux prints an IPv4 group as a number in the host's byte order.
        String hex = isIpv6
                ? HexFormat.of().formatHex(group.getAddress())
                : HexFormat.of()
                        .withUpperCase()
                        .toHexDigits(ByteBuffer.wrap(group.getAddress())
                                .order(ByteOrder.nativeOrder())
                                .getInt());
        try {
            Set<String> indexes = new HashSet<>();
            String index = "";
            for (String line : Files.readAllLines(
                    Path.of(isIpv6 ? "/proc/net/igmp6" : "/proc/net/igmp"), StandardCharsets.ISO_8859_1)) {
                // The lines of IPv4 groups are indented below the line of their interface.
                List<String> words = List.of(line.split("\\s+", -1));
                index = words.get(0).isEmpty() ? index : words.get(0);
                if (words.contains(hex)) {
                    indexes.add(index);
                }
            }
            // Every interface is a member of some group, so a file without interfaces comes from a sandbox.
            boolean isListed = index.matches("\\d+");
            return number -> !isListed || indexes.contains(Integer.toString(number));
        } catch (IOException notLinux) {
            return number -> true;
        }
    }
}
