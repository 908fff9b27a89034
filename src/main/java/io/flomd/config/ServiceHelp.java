package io.flomd.config;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Handles {@code --help} and {@code --version}, which print a text instead of starting the server. */
public final class ServiceHelp {
    private static final String USAGE = """
            Usage: java -jar flomd.jar [--KEY=VALUE]...

            Starts the lock server. Any setting can be given here or in application.yml, for example:
              --flom.daemon.unicast-address=0.0.0.0  serve clients on other hosts (127.0.0.1)
              --flom.daemon.unicast-port=28016       port for locks (28015)
              --server.port=8081                     port for console, health and metrics (8080)
              --flom.config-file=/etc/flom.conf      read the settings of a FLoM daemon

              -h, --help  Show this help and exit
              --version   Print version and exit

            To run a command while holding a lock, use flom: see flom --help
            """;

    private ServiceHelp() {}

    /** Returns the text to print, or null if the arguments contain neither option. */
    public static @Nullable String answerTo(String... arguments) throws IOException {
        List<String> words = List.of(arguments);
        if (words.contains("--help") || words.contains("-h")) {
            return USAGE;
        }
        if (words.contains("--version")) {
            BuildInfo build = BuildInfo.read();
            return "flomd " + build.version() + " (commit " + build.commit() + ")\n";
        }
        return null;
    }
}
