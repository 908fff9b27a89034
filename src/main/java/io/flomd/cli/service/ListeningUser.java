package io.flomd.cli.service;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the user who listens on a local TCP address, by reading {@code /proc/net/tcp} and {@code /proc/net/tcp6}. */
final class ListeningUser {
    private static final List<String> TABLES = List.of("/proc/net/tcp", "/proc/net/tcp6");
    /**
     * {@code ADDRESS}, {@code STATE} and {@code USER} are column indexes in {@code /proc/net/tcp} and
     * {@code /proc/net/tcp6}. {@code LISTENS} is the state code of a listening socket.
     */
    private static final int ADDRESS = 1;

    private static final int STATE = 3;
    private static final int USER = 7;
    private static final String LISTENS = "0A";

    private static final int HEX = 16;
    private static final int WORD_BYTES = 4;

    private ListeningUser() {}

    /** Returns the user id; null if it is unknown or no process listens there. */
    static @Nullable Integer at(InetAddress address, int port) {
        Integer ofAnyAddress = null;
        for (String table : TABLES) {
            for (String line : lines(Path.of(table))) {
                String[] columns = line.strip().split("\\s+", -1);
                if (columns.length <= USER || !columns[STATE].equals(LISTENS)) {
                    continue;
                }
                String[] endpoint = columns[ADDRESS].split(":", 2);
                InetAddress listener = address(endpoint[0]);
                if (Integer.parseInt(endpoint[1], HEX) != port || listener == null) {
                    continue;
                }
                Integer user = Integer.parseUnsignedInt(columns[USER]);
                if (listener.equals(address)) {
                    return user;
                }
                ofAnyAddress = listener.isAnyLocalAddress() ? user : ofAnyAddress;
            }
        }
        return ofAnyAddress;
    }

    private static List<String> lines(Path table) {
        try {
            return Files.readAllLines(table);
        } catch (IOException unknown) {
            return List.of();
        }
    }

    /**
     * Parses an address that is written as 32-bit words in native byte order. {@link InetAddress} converts IPv4-mapped
     * addresses to IPv4.
     */
    private static @Nullable InetAddress address(String hex) {
        byte[] bytes = new byte[hex.length() / 2];
        for (int i = 0; i < bytes.length; i++) {
            int from = ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN ? i : i ^ (WORD_BYTES - 1);
            bytes[i] = (byte) Integer.parseInt(hex, 2 * from, 2 * from + 2, HEX);
        }
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException ofAnotherLength) {
            return null;
        }
    }
}
