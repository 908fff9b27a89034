package io.flomd.benchmark;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The resources that an idle server uses.
 *
 * @param heapBytes the size of the live objects after a full garbage collection
 * @param threads the names of the Java threads, excluding compiler threads, whose number varies
 * @param descriptors the open file descriptors, each as a path or as a type such as socket
 */
record ServerFootprint(long heapBytes, List<String> threads, List<String> descriptors) {
    private static final Pattern TOTAL = Pattern.compile("Total +\\d+ +(\\d+)");
    private static final Pattern JAVA_THREAD = Pattern.compile("\"(.*)\" #\\d+ .*");
    /**
     * The factor by which the heap may grow. Some growth is normal, because internal tables of the JDK and of libraries
     * never shrink.
     */
    private static final double HEAP_TOLERANCE = 1.03;

    /** Inspects a process of the current user with the JDK's tools. */
    static ServerFootprint of(long pid) throws IOException {
        // Run jcmd first. Attaching it adds a thread and a socket to the process, and every measurement must include
        // them to be comparable.
        long heapBytes = heap(pid);
        return new ServerFootprint(heapBytes, threads(pid), descriptors(pid));
    }

    boolean hasNotGrownSince(ServerFootprint before) {
        return heapBytes <= before.heapBytes * HEAP_TOLERANCE
                && threads.size() <= before.threads.size()
                && descriptors.size() <= before.descriptors.size();
    }

    /** Returns the threads and file descriptors that the earlier footprint did not have. */
    List<String> addedSince(ServerFootprint before) {
        List<String> more = new ArrayList<>(threads);
        more.addAll(descriptors);
        Stream.concat(before.threads.stream(), before.descriptors.stream()).forEach(more::remove);
        return more;
    }

    private static long heap(long pid) throws IOException {
        return lines(pid, "GC.class_histogram").stream()
                .map(TOTAL::matcher)
                .filter(Matcher::find)
                .mapToLong(total -> Long.parseLong(total.group(1)))
                .sum();
    }

    private static List<String> threads(long pid) throws IOException {
        return lines(pid, "Thread.print").stream()
                .map(JAVA_THREAD::matcher)
                .filter(Matcher::matches)
                .map(thread -> thread.group(1))
                .filter(name -> !name.contains("CompilerThread"))
                .toList();
    }

    private static List<String> descriptors(long pid) throws IOException {
        List<String> open = new ArrayList<>();
        try (Stream<Path> links = Files.list(Path.of("/proc", Long.toString(pid), "fd"))) {
            for (Path link : links.toList()) {
                open.add(Files.readSymbolicLink(link).toString().replaceAll("\\[\\d+]", ""));
            }
        }
        return open;
    }

    private static List<String> lines(long pid, String command) throws IOException {
        Process jcmd = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), Long.toString(pid), command)
                .redirectErrorStream(true)
                .start();
        try (BufferedReader lines = jcmd.inputReader()) {
            return lines.lines().toList();
        }
    }

    @Override
    public String toString() {
        return "heap %,d bytes, %d threads, %d descriptors".formatted(heapBytes, threads.size(), descriptors.size());
    }
}
