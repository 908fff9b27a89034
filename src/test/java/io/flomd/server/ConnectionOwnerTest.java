package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionOwnerTest {
    private static final String LOOPBACK = ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN ? "7F000001" : "0100007F";

    @ParameterizedTest
    @CsvSource({
        "root, 1267, 0, 81, true",
        "the user of the server, 1267, 990, 81, true",
        "another user, 1267, 65534, 81, false",
        "a closed socket, 1267, 0, 0, false",
        "another connection of root, 1268, 0, 81, false"
    })
    void acceptsOnlyOpenSocketOfRootOrOfTheServersUser(
            String who, String hexPort, int user, int inode, boolean expected) {
        List<String> sockets = List.of(socket("6D6F", "1267", 990, 80), socket(hexPort, "6D6F", user, inode));
        assertThat(ConnectionOwner.isPrivileged(
                        sockets,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 4711),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 28015)))
                .as(who)
                .isEqualTo(expected);
    }

    private static String socket(String from, String to, int user, int inode) {
        return "   1: %s:%s %s:%s 01 00000000:00000000 00:00000000 00000000 %5d        0 %d 1 0 20 4 30 10 -1"
                .formatted(LOOPBACK, from, LOOPBACK, to, user, inode);
    }
}
