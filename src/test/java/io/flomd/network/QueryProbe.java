package io.flomd.network;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/**
 * A program that sends one datagram and prints the sender and the content of each reply. Arguments: group, port, and
 * the text to send.
 */
public final class QueryProbe {
    private static final int MAX_REPLY = 2_048;

    private QueryProbe() {}

    public static void main(String[] arguments) throws IOException {
        byte[] query = arguments[2].getBytes(StandardCharsets.UTF_8);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.send(new DatagramPacket(
                    query, query.length, new InetSocketAddress(arguments[0], Integer.parseInt(arguments[1]))));
            while (true) {
                DatagramPacket reply = new DatagramPacket(new byte[MAX_REPLY], MAX_REPLY);
                socket.receive(reply);
                String text = new String(reply.getData(), 0, reply.getLength(), StandardCharsets.UTF_8);
                System.out.println(reply.getAddress().getHostAddress() + " " + text);
            }
        }
    }
}
