package io.flomd.peers;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * A process that uses one library. It prints {@code ready}, and then executes one command per input line and prints one
 * line in reply. The commands are {@code measure SHAPE SECONDS}, {@code lock NAME} and {@code unlock NAME}. It exits at
 * the end of its input.
 *
 * <p>Usage: {@code Worker LIBRARY PORT}
 */
final class Worker {
    private final NamedLock.Source source;
    private final Map<String, NamedLock> locks = new HashMap<>();

    private Worker(NamedLock.Source source) {
        this.source = source;
    }

    public static void main(String[] arguments) {
        PrintStream answers = System.out;
        // Keep the output of the libraries separate from the replies.
        System.setOut(System.err);
        int status = 1;
        try (Scanner lines = new Scanner(System.in)) {
            Worker worker = new Worker(Library.valueOf(arguments[0]).open(Integer.parseInt(arguments[1])));
            answers.println("ready");
            while (lines.hasNextLine()) {
                answers.println(worker.answer(lines.nextLine().split(" ")));
            }
            status = 0;
        } catch (Exception e) {
            e.printStackTrace();
        }
        // Halt, because the threads of the libraries would keep the process alive.
        Runtime.getRuntime().halt(status);
    }

    private String answer(String[] words) throws Exception {
        switch (words[0]) {
            case "measure" -> {
                return measure(Shape.valueOf(words[1]), Long.parseLong(words[2]))
                        .line();
            }
            case "lock" -> lock(words[1], 0).lock().run();
            case "unlock" -> lock(words[1], 0).unlock().run();
            default -> throw new IllegalArgumentException(words[0]);
        }
        return "done";
    }

    /** Returns the lock object for a name and a thread. It is reused across calls, but never shared between threads. */
    private NamedLock lock(String name, int thread) throws Exception {
        String key = name + " " + thread;
        if (!locks.containsKey(key)) {
            locks.put(key, source.named(name));
        }
        return locks.get(key);
    }

    private Figures measure(Shape shape, long seconds) throws Exception {
        List<NamedLock> used = new ArrayList<>();
        for (int thread = 0; thread < shape.threads; thread++) {
            used.add(lock(shape.name(thread), thread));
        }
        ExecutorService threads = Executors.newFixedThreadPool(shape.threads);
        long start = System.nanoTime();
        long end = start + TimeUnit.SECONDS.toNanos(seconds);
        List<Callable<long[]>> tasks = new ArrayList<>();
        used.forEach(lock -> tasks.add(() -> times(lock, shape.timesRelease(), end)));
        List<long[]> times = new ArrayList<>();
        for (Future<long[]> task : threads.invokeAll(tasks)) {
            times.add(task.get());
        }
        double took = (System.nanoTime() - start) / 1e9;
        threads.shutdown();
        return Figures.of(times, took);
    }

    /** Acquires and releases a lock repeatedly, and returns the latencies in nanoseconds. */
    private static long[] times(NamedLock lock, boolean withRelease, long end) throws Exception {
        long[] times = new long[1024];
        int count = 0;
        for (long before = System.nanoTime(); before < end; before = System.nanoTime()) {
            lock.lock().run();
            long locked = System.nanoTime();
            lock.unlock().run();
            if (count == times.length) {
                times = Arrays.copyOf(times, 2 * count);
            }
            times[count++] = (withRelease ? System.nanoTime() : locked) - before;
        }
        return Arrays.copyOf(times, count);
    }
}
