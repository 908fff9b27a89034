package io.flomd.client;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.StringTokenizer;
import org.jspecify.annotations.Nullable;

/**
 * Builds the description of this process that other clients see, such as {@code anna@web1 backup.sh[4711]}. It consists
 * of user, host, program and process id. Arguments are never included, because they may be secret.
 */
final class ClientProcess {
    private static final File SELF = new File("/proc/self");
    private static final Path HOST_FILE = Path.of("/proc/sys/kernel/hostname");
    private static final String[] HOST_VARIABLES = {"HOSTNAME", "COMPUTERNAME"};

    private static final String BLANKS = " \t\n\u000B\f\r";

    private ClientProcess() {}

    static String running(String program) {
        return user() + " " + oneWord(program) + "[" + number() + "]";
    }

    /**
     * Returns the process id. On Linux it comes from {@code /proc/self}, because the first use of {@link ProcessHandle}
     * takes longer than acquiring a lock.
     */
    private static String number() {
        try {
            String name = SELF.getCanonicalFile().getName();
            if (!name.equals(SELF.getName())) {
                return name;
            }
        } catch (IOException notLinux) {
            // There is no /proc on this system; fall back to ProcessHandle.
        }
        return Long.toString(ProcessHandle.current().pid());
    }

    /** Returns the {@code user@host} part of the description. */
    static String user() {
        String user = oneWord(System.getProperty("user.name", "?"));
        String host = host();
        return host == null ? user : user + "@" + host;
    }

    /** Extracts the name of the main class or jar from a Java command line. */
    static String programOf(@Nullable String javaCommand) {
        StringTokenizer words = new StringTokenizer(javaCommand == null ? "" : javaCommand.strip(), BLANKS);
        String program = words.hasMoreTokens() ? words.nextToken() : "";
        String name = program.substring(Math.max(program.lastIndexOf('/'), program.lastIndexOf('\\')) + 1);
        return name.isEmpty() ? "java" : name;
    }

    /** Returns the host name, or null if it is unknown. Avoids DNS, because a lookup can be slow. */
    private static @Nullable String host() {
        try {
            String name = Files.readString(HOST_FILE, StandardCharsets.ISO_8859_1);
            if (!name.isBlank()) {
                return oneWord(name.strip());
            }
        } catch (IOException notLinux) {
            // There is no /proc on this system; fall back to environment variables.
        }
        for (String variable : HOST_VARIABLES) {
            String name = System.getenv(variable);
            if (name != null && !name.isBlank()) {
                return oneWord(name.strip());
            }
        }
        return null;
    }

    /** Replaces white space with underscores, because spaces separate the parts of the description. */
    private static String oneWord(String text) {
        StringBuilder word = new StringBuilder(text);
        for (int i = 0; i < word.length(); i++) {
            if (BLANKS.indexOf(word.charAt(i)) >= 0) {
                word.setCharAt(i, '_');
            }
        }
        return word.toString();
    }
}
