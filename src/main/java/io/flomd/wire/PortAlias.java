package io.flomd.wire;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A second name of a server's Unix domain socket, which says that the same server listens on a port of 127.0.0.1. It is
 * a hard link, so one that a crashed server has left behind never matches the socket of another.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class PortAlias {
    private PortAlias() {}

    /** Whether the socket has the name of a user's default socket. No other is tried together with a port. */
    public static boolean isNeededFor(Path socket) {
        return String.valueOf(socket.getFileName()).startsWith("flom-");
    }

    /** Returns the name of the link. */
    public static Path of(Path socket, int port) {
        return Path.of(socket + ".port-" + port);
    }

    /** Whether the server at this socket has said that it listens on the port too. */
    public static boolean exists(Path socket, int port) {
        try {
            Path alias = of(socket, port);
            return !Files.isSymbolicLink(alias) && Files.isSameFile(alias, socket);
        } catch (IOException missing) {
            return false;
        }
    }
}
