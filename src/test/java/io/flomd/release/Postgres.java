package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** A PostgreSQL server from Debian's package, on a loopback port. Starting it requires root. */
final class Postgres implements AutoCloseable {
    static final Path VERSIONS = Path.of("/usr/lib/postgresql");

    private final Path folder = Files.createTempDirectory("flomd-postgres");
    private final Path programs;
    private final int port;

    Postgres(int port) throws IOException {
        this.port = port;
        try (Stream<Path> versions = Files.list(VERSIONS)) {
            programs = versions.max(Comparator.naturalOrder()).orElseThrow().resolve("bin");
        }
        Files.setOwner(
                folder, folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("postgres"));
        run("initdb", "--no-sync", "--auth=trust", "--locale=C", "data");
        run("pg_ctl", "start", "-Ddata", "-llog", "-o", "-F -h 127.0.0.1 -k " + folder + " -p " + port);
    }

    String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres";
    }

    String query(String statement) throws IOException {
        return run("psql", "-h127.0.0.1", "-p" + port, "-XAtc", statement).strip();
    }

    private String run(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "setpriv",
                "--reuid=postgres",
                "--regid=postgres",
                "--clear-groups",
                "--reset-env",
                programs.resolve(program).toString()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
        return output;
    }

    @Override
    public void close() throws IOException {
        run("pg_ctl", "stop", "-Ddata", "-mimmediate");
        FileSystemUtils.deleteRecursively(folder);
    }
}
