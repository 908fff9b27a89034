package io.flomd.cli.terminal;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The environment in which flom runs. Tests replace it.
 *
 * @param tempDirectory the directory of a local server's default socket
 * @param runDirectory the runtime directory of the systemd service
 * @param systemConfigs the system-wide configuration files, of which the first existing one is read
 * @param ownsProcess whether flom may handle the signals of this process; false if it is embedded in another program
 */
public record CommandContext(
        Map<String, String> environment,
        Path home,
        String login,
        Path tempDirectory,
        Path runDirectory,
        List<Path> systemConfigs,
        Output output,
        boolean ownsProcess) {
    /** The Unicode replacement character, which Java substitutes for bytes that it cannot decode. */
    private static final char NO_TEXT = '\uFFFD';

    /**
     * Returns the context of the current process.
     *
     * @throws InvalidPathException if the locale cannot decode the name of the home directory
     */
    public static CommandContext ofProcess() {
        Map<String, String> environment = System.getenv();
        String home = environment.get("HOME");
        if (home != null && home.indexOf(NO_TEXT) >= 0) {
            // The home directory could not be decoded, so the path names a different directory. Fail here, because the
            // user's configuration would otherwise be skipped silently.
            throw new InvalidPathException(home, "cannot be decoded as text");
        }
        return new CommandContext(
                environment,
                Path.of(home == null || home.isEmpty() ? System.getProperty("user.home") : home),
                System.getProperty("user.name", "nobody"),
                Path.of(System.getProperty("java.io.tmpdir", "/tmp")),
                Path.of("/run/flomd"),
                List.of(Path.of("/etc/flom.conf"), Path.of("/usr/local/etc/flom.conf")),
                Output.ofProcess(),
                true);
    }

    public String defaultSocket() {
        return tempDirectory.resolve("flom-" + login).toString();
    }
}
