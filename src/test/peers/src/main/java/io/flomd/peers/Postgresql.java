package io.flomd.peers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** A PostgreSQL server for the locks of Spring Integration. */
final class Postgresql {
    static final String USER = "postgres";

    private Postgresql() {}

    static String url(int port) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
    }

    /** Initializes a database in the directory, and returns the command that runs the server there. */
    static List<String> command(Path folder, int port) throws IOException, InterruptedException {
        if (isRoot()) {
            Files.setOwner(
                    folder,
                    folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
        }
        Path log = folder.resolveSibling("initdb.txt");
        Process init = new ProcessBuilder(command("initdb", "-D", "data", "-U", USER, "-A", "trust"))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (init.waitFor() != 0) {
            throw new IOException("initdb fails: see " + log);
        }
        return command(
                "postgres",
                "-D",
                "data",
                "-p",
                Integer.toString(port),
                "-c",
                "listen_addresses=127.0.0.1",
                "-c",
                "unix_socket_directories=");
    }

    static void createTables(int port) {
        new ResourceDatabasePopulator(
                        new ClassPathResource("org/springframework/integration/jdbc/schema-postgresql.sql"))
                .execute(new DriverManagerDataSource(url(port), USER, ""));
    }

    /**
     * Returns the command, prefixed with a switch to the postgres user if necessary, because PostgreSQL refuses to run
     * as root.
     */
    private static List<String> command(String... words) {
        List<String> command = new ArrayList<>();
        if (isRoot()) {
            command.addAll(List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--clear-groups"));
        }
        command.addAll(List.of(words));
        return command;
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }
}
