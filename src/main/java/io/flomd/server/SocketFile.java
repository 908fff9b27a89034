package io.flomd.server;

import io.flomd.wire.PortAlias;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the file of a Unix domain socket. The file appears only when the socket is ready, and it never replaces the
 * socket of a running server.
 *
 * <p>The socket is first bound in a private directory, so that no client can connect before the permissions are set. A
 * hard link then publishes it atomically. Not thread-safe, but safe against other processes that publish the same path
 * at the same time.
 */
final class SocketFile {
    private static final Logger LOG = LoggerFactory.getLogger(UnixSocketListener.class);

    /**
     * Longest socket path that both the JDK and the operating system accept. The JDK allows one byte less than Linux.
     */
    private static final int MAX_BYTES = 106;

    private static final int TYPE_MASK = 0170000;
    private static final int SOCKET = 0140000;

    private final Path path;
    private final Path temporary;
    private @Nullable Path alias;
    /** Directory for the symbolic links that shorten long paths; null if none was needed. */
    private @Nullable Path links;
    /**
     * Identity (device and inode) of the socket file that this server has published, or null if it has published none.
     */
    private @Nullable Object published;

    /**
     * @param temporary directory for the symbolic links that shorten a long socket path. This directory is used only if
     *     the path is too long, because many containers can write nowhere except in the socket's own directory
     */
    SocketFile(Path path, Path temporary) {
        this.path = path.toAbsolutePath();
        this.temporary = temporary;
    }

    interface Binder {
        /** Binds a socket to this file, which does not exist yet, and listens. */
        void bind(Path file) throws IOException;
    }

    /**
     * Binds a socket and makes it available at the configured path, with the given permissions. Fails if another server
     * is already listening at that path.
     */
    void publish(String permissions, Binder binder) throws IOException {
        Path folder = Files.createTempDirectory(parent(), ".flomd-");
        try {
            Path socket = folder.resolve("s");
            binder.bind(isLong(socket) ? link("d", folder).resolve("s") : socket);
            Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString(permissions));
            removeStale(folder.resolve("old"));
            Object key = key(socket);
            // Use a hard link instead of a rename. If another server has published its socket first, creating the link
            // fails, whereas a rename would overwrite that socket.
            Files.createLink(path, socket);
            published = key;
        } catch (FileAlreadyExistsException e) {
            throw inUse();
        } finally {
            delete(folder, "s", "old");
            if (links != null) {
                delete(links, "d", "path", "old");
                links = null;
            }
        }
    }

    /** Gives the published socket its {@link PortAlias}. Without one, flom only needs an address to choose. */
    void addAlias(int port) {
        Path name = PortAlias.of(path, port);
        try {
            Files.deleteIfExists(name);
            alias = Files.createLink(name, path);
        } catch (IOException e) {
            LOG.warn("cannot create {}, so flom takes the socket and the port for two servers: {}", name, e.toString());
        }
    }

    /**
     * Creates a symbolic link as a short alias for a long path. The length limit applies to the path that is passed to
     * the system call, not to the link's target.
     */
    private Path link(String name, Path file) throws IOException {
        Path parent = links;
        if (parent == null) {
            parent = Files.createTempDirectory(temporary, "flomd-");
            links = parent;
        }
        return Files.createSymbolicLink(parent.resolve(name), file);
    }

    private static boolean isLong(Path file) {
        return file.toString().getBytes(StandardCharsets.UTF_8).length > MAX_BYTES;
    }

    private static void delete(Path folder, String... files) throws IOException {
        for (String file : files) {
            Files.deleteIfExists(folder.resolve(file));
        }
        Files.delete(folder);
    }

    /** Whether the path still leads to the socket that this server has published. */
    boolean isPublished() throws IOException {
        try {
            return published != null && published.equals(key(path));
        } catch (NoSuchFileException removed) {
            return false;
        }
    }

    /** Removes the published file unless another server has replaced it. */
    void remove() {
        try {
            if (isPublished()) {
                Files.delete(path);
                if (alias != null) {
                    Files.delete(alias);
                }
            }
        } catch (NoSuchFileException goneAlready) {
            return;
        } catch (IOException e) {
            LOG.warn("cannot remove socket {}: {}", path, e.toString());
        }
    }

    /** Removes a stale socket file. Fails if the path is a live socket or any other kind of file. */
    private void removeStale(Path aside) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        Object mode = Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
        if ((((Integer) mode) & TYPE_MASK) != SOCKET) {
            throw new ListenException(
                    "cannot listen on socket " + path + ": the file exists and is not a socket; remove it or set"
                            + " flom.daemon.socket-name",
                    new IOException("not a socket"));
        }
        if (isListenedOn(isLong(path) ? link("path", path) : path)) {
            throw inUse();
        }
        try {
            Files.move(path, aside);
        } catch (NoSuchFileException removedByAnother) {
            return;
        }
        if (isListenedOn(isLong(aside) ? link("old", aside) : aside)) {
            // The file that was just moved aside is not the stale socket: another server has put its live socket there
            // in the meantime. Put the file back.
            Files.createLink(path, aside);
            throw inUse();
        }
        LOG.info("replacing stale socket {}", path);
    }

    /**
     * Whether a server listens on the socket. The result is false only if a test connection is refused, because no
     * other failure proves that the socket is unused.
     */
    private boolean isListenedOn(Path socket) {
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.configureBlocking(false);
            probe.connect(UnixDomainSocketAddress.of(socket));
            return true;
        } catch (ConnectException refused) {
            return false;
        } catch (IOException e) {
            if (Files.notExists(socket)) {
                return false;
            }
            throw new ListenException(
                    "cannot listen on socket " + path + ": cannot determine whether another server is listening on it ("
                            + e + ")",
                    e);
        }
    }

    private ListenException inUse() {
        return new ListenException(
                "cannot listen on socket " + path + ": another server is listening on it", new IOException("in use"));
    }

    private static @Nullable Object key(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .fileKey();
    }

    private Path parent() {
        Path parent = path.getParent();
        return parent == null ? Path.of("/") : parent;
    }
}
