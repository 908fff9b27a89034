package io.flomd.peers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.springframework.util.FileSystemUtils;

/**
 * Compares the Java client with other lock libraries, each with its server on this machine. Requires Redis, etcd and
 * PostgreSQL.
 *
 * <p>Usage: {@code Peers flomd.jar [rounds [seconds]]}
 */
public final class Peers implements AutoCloseable {
    private final Map<Library, LibraryProcesses> libraries = new EnumMap<>(Library.class);
    private final Table table = new Table();

    private Peers() {}

    public static void main(String[] arguments) throws Exception {
        int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 3;
        long seconds = arguments.length > 2 ? Long.parseLong(arguments[2]) : 4;
        // The data must be on a disk, and /tmp may be in memory.
        Path folder = Files.createTempDirectory(Path.of("/var/tmp"), "flomd-peers");
        folder.toFile().setExecutable(true, false);
        try (Servers servers = new Servers(folder);
                Peers peers = new Peers()) {
            servers.start(Path.of(arguments[0]).toAbsolutePath());
            for (Library library : Library.values()) {
                peers.libraries.put(library, new LibraryProcesses(library, servers.port(library.server), folder));
            }
            peers.measure(rounds, seconds);
            System.out.print(peers.table.markdown());
        }
        FileSystemUtils.deleteRecursively(folder);
    }

    private void measure(int rounds, long seconds) throws IOException, InterruptedException, ExecutionException {
        QuietMachine machine = new QuietMachine();
        for (int round = 0; round <= rounds; round++) {
            machine.await();
            String name = round == 0 ? "warm-up" : "round " + round;
            for (Shape shape : Shape.values()) {
                for (Library library : Library.values()) {
                    Figures figures = libraries.get(library).measure(shape, seconds);
                    System.err.println(name + ", " + library.title + ", " + shape.title + ": " + figures);
                    if (round > 0) {
                        keep(library, shape, figures);
                    }
                }
            }
        }
        for (int round = 1; round <= rounds; round++) {
            killHolders("killed" + round);
        }
    }

    private void keep(Library library, Shape shape, Figures figures) {
        for (Measure measure : Measure.values()) {
            if (measure.isOf(shape)) {
                table.add(measure, library, measure.in(figures));
            }
        }
    }

    /** Kills a holder for every library. The measurements overlap, because most libraries only wait for a timeout. */
    private void killHolders(String name) throws IOException, InterruptedException, ExecutionException {
        // Restart all processes before the first kill, because starting a process would distort the other measurements.
        for (LibraryProcesses processes : libraries.values()) {
            processes.restart();
        }
        Map<Library, CompletableFuture<Double>> waits = new EnumMap<>(Library.class);
        for (Library library : Library.values()) {
            waits.put(library, libraries.get(library).killHolder(name));
        }
        waits.forEach((library, wait) -> {
            System.err.println(name + ", " + library.title + ": " + Measure.KILLED_HOLDER.text(wait.join()));
            table.add(Measure.KILLED_HOLDER, library, wait.join());
        });
    }

    @Override
    public void close() {
        libraries.values().forEach(LibraryProcesses::close);
    }
}
