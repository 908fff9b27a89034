package io.flomd.cli.service;

import io.flomd.cli.terminal.CommandContext;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the operator token of a service on this host. The service writes the token to a file that only the service's
 * user can read.
 *
 * <p>The file must belong to the user who listens on the service's address. Otherwise another local user could plant a
 * token file, or could listen on the port and receive the real token.
 */
final class HostToken {
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9_-]{43}");
    private static final int MAX_BYTES = 64;
    private static final Set<PosixFilePermission> OWNER_ONLY =
            Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private HostToken() {}

    /** Returns the token of the service at this HTTP address, or null if the current user cannot read one. */
    static @Nullable String of(InetAddress address, int port, CommandContext context) {
        Integer listener = ListeningUser.at(address, port);
        for (Path folder : folders(context)) {
            Path file = folder.resolve("token-" + port);
            try {
                if (isPrivateFileOf(listener, context.login(), file)) {
                    return read(file);
                }
            } catch (IOException | UnsupportedOperationException notForThisUser) {
                // Treat an unreadable file as missing.
            }
        }
        return null;
    }

    /**
     * Returns the directories that may contain a token: that of the systemd service, and those of servers that users
     * have started.
     */
    private static List<Path> folders(CommandContext context) {
        List<Path> folders = new ArrayList<>(List.of(context.runDirectory()));
        try (DirectoryStream<Path> ofUsers = Files.newDirectoryStream(context.tempDirectory(), "flomd-*")) {
            ofUsers.forEach(folders::add);
        } catch (IOException unreadable) {
            // Without a readable temporary directory, only the systemd directory is searched.
        }
        return folders;
    }

    /**
     * Whether the file is a private, regular file of the expected user.
     *
     * @param listener the id of the user who listens on the port; if null, the file must belong to the current user
     */
    private static boolean isPrivateFileOf(@Nullable Integer listener, String login, Path file) throws IOException {
        PosixFileAttributes attributes =
                Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        boolean isOfUser = listener == null
                ? attributes.owner().getName().equals(login)
                : listener.equals(Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS));
        return isOfUser && attributes.isRegularFile() && OWNER_ONLY.containsAll(attributes.permissions());
    }

    private static @Nullable String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII).strip();
            return TOKEN.matcher(text).matches() ? text : null;
        }
    }
}
