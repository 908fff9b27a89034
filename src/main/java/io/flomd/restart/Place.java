package io.flomd.restart;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Where clients find a server on this host. All spellings of an address give the same place.
 *
 * @param name a text that can be part of a file name
 */
public record Place(String name) {
    /** As many symbolic links as Linux follows in one path. */
    private static final int MAX_LINKS = 40;

    private static final String SOCKET = "socket-";

    /** Returns a TCP port on any address. */
    public static Place ofPort(int port) {
        return new Place("tcp-" + port);
    }

    public static Place ofGroup(String group, int port) {
        byte[] address;
        try {
            address = InetAddress.getByName(group).getAddress();
        } catch (UnknownHostException e) {
            address = group.getBytes(StandardCharsets.UTF_8);
        }
        return new Place("udp-" + port + "-" + UUID.nameUUIDFromBytes(address));
    }

    /** Returns a Unix domain socket. Neither it nor its directory has to exist. */
    public static Place ofSocket(Path socket) {
        String path = resolved(socket.toAbsolutePath()).toString();
        return new Place(SOCKET + UUID.nameUUIDFromBytes(path.getBytes(StandardCharsets.UTF_8)));
    }

    /** Unlike {@link Path#toRealPath}, this also follows links whose targets have gone with the server. */
    private static Path resolved(Path socket) {
        Path path = socket;
        for (int links = 0; links < MAX_LINKS; links++) {
            Path link = path;
            while (link != null && !Files.isSymbolicLink(link)) {
                link = link.getParent();
            }
            if (link == null) {
                break;
            }
            try {
                String rest = path.toString().substring(link.toString().length());
                path = Path.of(link.resolveSibling(Files.readSymbolicLink(link)) + rest);
            } catch (IOException removed) {
                break;
            }
        }
        return path.normalize();
    }

    /** Whether servers in different network namespaces can occupy this place at the same time. */
    boolean isPerNetwork() {
        return !name.startsWith(SOCKET);
    }
}
