package io.flomd.network;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;

/** Opens a UDP port, writes {@code ready}, and never reads from it. Arguments: address, port. */
final class UnreadSocket {
    private UnreadSocket() {}

    public static void main(String[] arguments) throws IOException {
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.bind(new InetSocketAddress(arguments[0], Integer.parseInt(arguments[1])));
            System.out.println("ready");
            // Keep the port open until the test closes standard input.
            while (System.in.read() >= 0) {
                continue;
            }
        }
    }
}
