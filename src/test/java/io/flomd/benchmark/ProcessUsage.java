package io.flomd.benchmark;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The resource usage that Linux reports for a group of processes, averaged per process.
 *
 * @param processorSeconds the CPU time used since the process started
 * @param writtenBytes the bytes written to disk since the process started
 * @param memoryBytes proportional set size (PSS), which divides shared pages among the processes that use them
 */
record ProcessUsage(double processorSeconds, double writtenBytes, double memoryBytes) {
    static ProcessUsage of(List<Process> processes) throws IOException {
        double seconds = 0;
        double written = 0;
        double memory = 0;
        for (Process process : processes) {
            seconds += process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
            written += field(process, "io", "write_bytes:");
            memory += 1024 * field(process, "smaps_rollup", "Pss:");
        }
        return new ProcessUsage(seconds / processes.size(), written / processes.size(), memory / processes.size());
    }

    static long field(Process process, String file, String name) throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), file)).stream()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    static boolean isListening(int port) {
        try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException refused) {
            return false;
        }
    }
}
