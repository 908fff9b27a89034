package io.flomd.web.credential;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.event.EventListener;

/**
 * An operator token for the operating system user that runs the service. Each server process writes a new token to a
 * file that only this user and root can read. The {@code flom} command reads the token from that file. Thread-safe.
 */
public final class LocalOperatorToken {
    private static final Logger LOG = LoggerFactory.getLogger(LocalOperatorToken.class);

    private static final int DEFAULT_PORT = 8080;
    private static final Executor IN_ONE_HOUR = CompletableFuture.delayedExecutor(1, TimeUnit.HOURS);
    private static final int RANDOM_BYTES = 32;
    /** Directory that systemd creates for a unit with {@code RuntimeDirectory=flomd}. */
    private static final Path SYSTEMD_DIRECTORY = Path.of("/run/flomd");

    private static final FileAttribute<Set<PosixFilePermission>> OWN_FOLDER = permissions("rwx------");
    private static final FileAttribute<Set<PosixFilePermission>> OWN_FILE = permissions("rw-------");

    private final SecureRandom random = new SecureRandom();
    private final String token;
    private final List<Path> folders;
    private volatile @Nullable Path file;
    private int port;

    /**
     * @param folders candidate directories for the token file. The first writable directory is used. An empty list
     *     disables the token
     */
    public LocalOperatorToken(List<Path> folders) {
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        this.token = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        this.folders = List.copyOf(folders);
    }

    /**
     * Returns the directories in which the {@code flom} command looks for the token file. Home directories are not
     * used, because several hosts may share a home directory and would overwrite each other's files.
     */
    public static List<Path> defaultFolders() {
        Path ofUser = Path.of(System.getProperty("java.io.tmpdir"), "flomd-" + user());
        return Files.isDirectory(SYSTEMD_DIRECTORY) ? List.of(SYSTEMD_DIRECTORY, ofUser) : List.of(ofUser);
    }

    /**
     * Returns the name of the user that runs this process. In some containers the user has no name, and Java reports
     * "?". This method then returns the numeric user id.
     */
    private static String user() {
        String name = System.getProperty("user.name");
        try {
            return name.equals("?") ? String.valueOf(Files.getAttribute(Path.of("/proc/self"), "unix:uid")) : name;
        } catch (IOException | UnsupportedOperationException noNumber) {
            return name;
        }
    }

    /** Returns the token, or an empty string if it has not been written to a file. Does not block. */
    public String token() {
        return file == null ? "" : token;
    }

    /**
     * Writes the token file once the HTTP server has started. Logs how to use the token, but never the token itself.
     */
    @EventListener
    void onHttp(WebServerInitializedEvent event) {
        boolean isOfManagement = event.getApplicationContext().getServerNamespace() != null;
        if (isOfManagement || folders.isEmpty()) {
            return;
        }
        int httpPort = event.getWebServer().getPort();
        try {
            write(httpPort);
            LOG.info(
                    "to view and revoke locks, run on this host or in this container: flom --console{}",
                    httpPort == DEFAULT_PORT ? "" : " --show-url=http://127.0.0.1:" + httpPort);
            IN_ONE_HOUR.execute(this::renewAgain);
        } catch (IOException e) {
            LOG.warn(
                    "flom --console and flom --release have no token for this server, because the token file cannot be written ({});"
                            + " make /run/flomd or the temporary directory writable by the server's user, or set"
                            + " flom.admin.token-directory",
                    e.getMessage());
        }
    }

    private void renewAgain() {
        if (file == null) {
            return;
        }
        try {
            renew();
        } catch (IOException e) {
            LOG.warn("cannot rewrite the token file for flom --console and flom --release: {}", e.getMessage());
        }
        IN_ONE_HOUR.execute(this::renewAgain);
    }

    /**
     * Writes the file and returns its path.
     *
     * @param httpPort part of the file name, because a host can have several services
     * @throws IOException if no folder is writable; the message has the reason for each
     */
    public synchronized Path write(int httpPort) throws IOException {
        StringBuilder reasons = new StringBuilder();
        for (Path folder : folders) {
            try {
                file = write(folder, "token-" + httpPort);
                port = httpPort;
                return file;
            } catch (IOException | UnsupportedOperationException e) {
                reasons.append(reasons.isEmpty() ? "" : "; ").append(e);
            }
        }
        throw new IOException(reasons.toString());
    }

    private Path write(Path folder, String name) throws IOException {
        if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
            // If the path is a symbolic link, createDirectory fails. That is intended, because another user could have
            // planted the link.
            Files.createDirectory(folder, OWN_FOLDER);
        }
        Path whole = folder.resolve(name);
        Path part = folder.resolve("." + name + "." + Long.toUnsignedString(random.nextLong()));
        try {
            // CREATE_NEW creates and opens the file atomically, so another user cannot substitute it.
            try (SeekableByteChannel channel = Files.newByteChannel(
                    part, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OWN_FILE)) {
                ByteBuffer text = ByteBuffer.wrap((token + "\n").getBytes(StandardCharsets.US_ASCII));
                while (text.hasRemaining()) {
                    channel.write(text);
                }
            }
            return Files.move(part, whole, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /**
     * Writes the token file again, because some systems delete old temporary files. Does nothing if the file was never
     * written.
     */
    public synchronized void renew() throws IOException {
        if (file != null) {
            write(port);
        }
    }

    /** Deletes the file, unless a later process has replaced it. The token is invalid from now on. */
    public synchronized void delete() throws IOException {
        Path written = file;
        file = null;
        if (written != null
                && Files.exists(written)
                && Files.readString(written).strip().equals(token)) {
            Files.delete(written);
        }
    }

    private static FileAttribute<Set<PosixFilePermission>> permissions(String text) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text));
    }
}
