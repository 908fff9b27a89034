package io.flomd.config;

import io.flomd.signal.ProcessSignals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import org.slf4j.LoggerFactory;

/** JVM-wide settings that must be applied before the server starts. */
public final class ProcessSettings {
    /**
     * The property that sets the DNS cache time. The JVM reads it as a security property. gRPC has its own DNS cache
     * and reads it as a system property.
     */
    private static final String DNS_TTL = "networkaddress.cache.ttl";

    private static final String DNS_NEGATIVE_TTL = "networkaddress.cache.negative.ttl";
    private static final String SECONDS = "1";

    private ProcessSettings() {}

    /**
     * Reduces the DNS cache time from 30 seconds to one second, so that the server quickly finds hosts whose address
     * has changed, such as restarted containers. A value set by the administrator is kept. Call this method before the
     * first name is resolved.
     */
    public static void followMovedHosts() {
        if (Security.getProperty(DNS_TTL) == null) {
            Security.setProperty(DNS_TTL, SECONDS);
            Security.setProperty(DNS_NEGATIVE_TTL, SECONDS);
        }
        if (System.getProperty(DNS_TTL) == null) {
            System.setProperty(DNS_TTL, SECONDS);
        }
    }

    /**
     * Makes SIGTERM and SIGINT close the application and exit with status 0, because supervisors treat the JVM's usual
     * 143 and 130 as failures. A signal that was ignored when the process started, such as SIGINT in a background job,
     * stays ignored. With {@code -Xrs}, the JVM keeps its default behaviour.
     */
    public static void exitInOrder() {
        for (String name : List.of("TERM", "INT")) {
            // The handler runs on its own thread, which blocks in System.exit until the shutdown hooks finish. This
            // cannot deadlock, because the thread holds no lock that the hooks need.
            ProcessSignals.receive(name, ProcessSettings::exit);
        }
    }

    private static void exit(String name) {
        LoggerFactory.getLogger(ProcessSettings.class).info("stopping on SIG{}", name);
        System.exit(0);
    }

    /**
     * Whether the {@code flom} command started this server. That command sets the property {@code portfile} to the file
     * from which it reads the server's HTTP port.
     */
    public static boolean isStartedByFlom() {
        return System.getProperty("portfile") != null;
    }

    /**
     * Ends a server that {@code flom} has started but does not need. It has had no clients, so nothing has to be
     * closed.
     */
    static void abandonStart() throws IOException {
        // Other commands would wait for the HTTP port in this file.
        Files.deleteIfExists(Path.of(System.getProperty("portfile")));
        Runtime.getRuntime().halt(0);
    }
}
