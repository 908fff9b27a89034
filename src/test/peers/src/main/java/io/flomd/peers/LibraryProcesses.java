package io.flomd.peers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Two processes that use one library. */
final class LibraryProcesses implements AutoCloseable {
    /** The timeout for the next grant. Some libraries take a minute to release the lock of a killed holder. */
    private static final int NEXT_HOLDER_MINUTES = 3;

    private final Library library;
    private final int port;
    private final Path folder;
    private final WorkerProcess first;
    /** The process that {@link #killHolder} kills. */
    private WorkerProcess second;

    /** @param folder the directory for the logs of the processes */
    LibraryProcesses(Library library, int port, Path folder) throws IOException {
        this.library = library;
        this.port = port;
        this.folder = folder;
        first = new WorkerProcess(library, port, folder);
        second = new WorkerProcess(library, port, folder);
    }

    Figures measure(Shape shape, long seconds) {
        List<CompletableFuture<String>> answers = Stream.of(first, second)
                .limit(shape.processes)
                .map(process -> process.ask("measure " + shape + " " + seconds))
                .toList();
        return answers.stream()
                .map(answer -> Figures.parse(answer.join()))
                .reduce(Figures::and)
                .orElseThrow();
    }

    /** Restarts the process that was killed. */
    void restart() throws IOException {
        if (!second.isAlive()) {
            second = new WorkerProcess(library, port, folder);
        }
    }

    /**
     * Kills a lock holder after the other process has waited one second for the lock.
     *
     * @return the time from the kill until the other process acquires the lock, in microseconds
     */
    CompletableFuture<Double> killHolder(String name) throws InterruptedException, ExecutionException {
        second.ask("lock " + name).join();
        CompletableFuture<Long> locked = first.ask("lock " + name).thenApply(answer -> System.nanoTime());
        try {
            locked.get(1, TimeUnit.SECONDS);
            throw new IllegalStateException(library.title + " gave one lock to two clients");
        } catch (TimeoutException e) {
            long killed = System.nanoTime();
            second.close();
            return locked.orTimeout(NEXT_HOLDER_MINUTES, TimeUnit.MINUTES).thenApply(at -> {
                first.ask("unlock " + name).join();
                return (at - killed) / 1e3;
            });
        }
    }

    @Override
    public void close() {
        first.close();
        second.close();
    }
}
