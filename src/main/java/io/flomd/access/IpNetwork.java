package io.flomd.access;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A range of IP addresses with a common prefix: {@code 192.0.2.0/24}, {@code fd00::/8}, or a single address. It never
 * performs a DNS lookup.
 *
 * <p>An IPv4-mapped IPv6 address ({@code ::ffff:192.0.2.7}) counts as the IPv4 address. The zone id of an address is
 * ignored, and a network must not have one.
 */
public final class IpNetwork {
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;
    private static final int MAPPED_BITS = 96;

    private final byte[] prefix;
    private final int bits;

    private IpNetwork(byte[] prefix, int bits) {
        this.prefix = prefix;
        this.bits = bits;
    }

    /**
     * Parses an IP address, or one with a slash and a number of bits.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    public static IpNetwork parse(String text) {
        IpNetwork network = parseOrNull(text);
        if (network == null) {
            throw new IllegalArgumentException(
                    "'" + text + "' is neither an IP address nor a network such as 192.0.2.0/24");
        }
        return network;
    }

    public boolean contains(InetAddress address) {
        byte[] other = unmapped(address.getAddress());
        if (other.length != prefix.length) {
            return false;
        }
        for (int bit = 0; bit < bits; bit++) {
            int mask = 0x80 >> (bit % 8);
            if ((other[bit / 8] & mask) != (prefix[bit / 8] & mask)) {
                return false;
            }
        }
        return true;
    }

    public static boolean isNetwork(String text) {
        return parseOrNull(text) != null;
    }

    public static boolean isAddress(String text) {
        return NetUtil.createByteArrayFromIpAddressString(text) != null;
    }

    public static boolean isMulticastAddress(String text) {
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(text);
        try {
            return bytes != null && InetAddress.getByAddress(bytes).isMulticastAddress();
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address must have 4 or 16 bytes", e);
        }
    }

    /** Converts an IPv4-mapped address to IPv4; returns other addresses unchanged. */
    public static InetAddress unmapped(InetAddress address) {
        try {
            return isMapped(address.getAddress()) ? InetAddress.getByAddress(unmapped(address.getAddress())) : address;
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address must have 4 or 16 bytes", e);
        }
    }

    private static byte[] unmapped(byte[] address) {
        return isMapped(address) ? Arrays.copyOfRange(address, IPV6_BYTES - IPV4_BYTES, IPV6_BYTES) : address;
    }

    private static boolean isMapped(byte[] address) {
        if (address.length != IPV6_BYTES) {
            return false;
        }
        for (int i = 0; i < 10; i++) {
            if (address[i] != 0) {
                return false;
            }
        }
        return address[10] == (byte) 0xff && address[11] == (byte) 0xff;
    }

    private static @Nullable IpNetwork parseOrNull(String text) {
        int slash = text.indexOf('/');
        String address = slash < 0 ? text : text.substring(0, slash);
        boolean isPlain = address.indexOf('%') < 0 && address.indexOf('[') < 0;
        byte[] prefix = isPlain ? NetUtil.createByteArrayFromIpAddressString(address) : null;
        if (prefix == null) {
            return null;
        }
        int bits = slash < 0 ? prefix.length * 8 : bitsOf(text.substring(slash + 1));
        if (bits < 0 || bits > prefix.length * 8) {
            return null;
        }
        if (!isMapped(prefix)) {
            return new IpNetwork(prefix, bits);
        }
        // An IPv4-mapped network needs a prefix of at least MAPPED_BITS bits. A shorter prefix would span both IPv4 and
        // IPv6 addresses, so it is invalid.
        return bits < MAPPED_BITS ? null : new IpNetwork(unmapped(prefix), bits - MAPPED_BITS);
    }

    private static int bitsOf(String digits) {
        return digits.matches("[0-9]{1,3}") ? Integer.parseInt(digits) : -1;
    }
}
