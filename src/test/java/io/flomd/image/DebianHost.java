package io.flomd.image;

import io.flomd.network.RunningProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A Debian container with systemd and Java, created by {@code debian-host.sh}. All changes in it are discarded when it
 * is closed.
 */
final class DebianHost implements AutoCloseable {
    private static final Path SCRIPT =
            Path.of("src", "test", "scripts", "debian-host.sh").toAbsolutePath();
    private static final Path SYSTEM = Path.of("target", "debian-host").toAbsolutePath();
    /** The first start creates the root file system, which takes minutes. */
    private static final Duration START_LIMIT = Duration.ofMinutes(20);

    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(10);
    private static final String STATUS = "status ";

    private final RunningProcess container;
    private final String systemd;

    /** The exit status and the output of a shell command. */
    record Run(int status, String output) {}

    /** @param shared a folder that the host sees as {@code /srv} */
    DebianHost(Path shared) {
        container = RunningProcess.start(
                "debian-host.sh", List.of(SCRIPT.toString(), SYSTEM.toString(), shared.toString()));
        systemd = container
                .await("that it has started", START_LIMIT, line -> line.matches("\\d+"))
                .text();
    }

    /** Runs shell commands in the container as root. */
    Run run(String commands) {
        List<String> words = List.of(
                "nsenter",
                "--all",
                "--root",
                "--wd",
                "--target=" + systemd,
                "env",
                "-i",
                "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                "HOME=/root",
                "LC_ALL=C.UTF-8",
                "DEBIAN_FRONTEND=noninteractive",
                "sh",
                "-c",
                "(" + commands + "\n); status=$?; echo; echo " + STATUS + "$status");
        try (RunningProcess process = RunningProcess.start(commands, words)) {
            String last = process.await("its status", COMMAND_LIMIT, line -> line.matches(STATUS + "\\d+"))
                    .text();
            String output = process.text();
            return new Run(
                    Integer.parseInt(last.substring(STATUS.length())),
                    output.substring(0, output.lastIndexOf(STATUS)).strip());
        }
    }

    /** Starts shell commands with the programs and files of this machine, in the network of the container. */
    RunningProcess startInNetwork(String commands) {
        return RunningProcess.start(commands, List.of("nsenter", "--net", "--target=" + systemd, "sh", "-c", commands));
    }

    /** Shuts the container down gracefully, so that its mounts and control groups are removed. */
    @Override
    public void close() {
        ProcessHandle.of(container.pid()).ifPresent(ProcessHandle::destroy);
        container.awaitEnd(COMMAND_LIMIT);
    }
}
