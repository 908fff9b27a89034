package io.flomd.cli.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Finds the temporary server that was started for a Unix domain socket. A missing socket file does not prove that this
 * server has ended, and a PID file or a lock file would be removed together with the socket. This class therefore
 * searches the processes of the user.
 */
final class SocketOwner {
    /** Only servers that flom has started have an argument with this prefix. */
    static final String PORT_FILE = "-Dportfile=";

    private SocketOwner() {}

    /** Returns the argument that makes a server listen on this socket. */
    static String argument(Path socket) {
        return "--flom.daemon.socket-name=" + socket.toAbsolutePath();
    }

    static Optional<ProcessHandle> find(Path socket) {
        Optional<String> user = ProcessHandle.current().info().user();
        return ProcessHandle.allProcesses()
                .filter(process -> {
                    ProcessHandle.Info info = process.info();
                    List<String> arguments = List.of(info.arguments().orElse(new String[0]));
                    return info.user().equals(user)
                            && arguments.contains(argument(socket))
                            && arguments.stream().anyMatch(word -> word.startsWith(PORT_FILE))
                            && runsBeside(process, socket);
                })
                .findAny();
    }

    /**
     * Whether the process is running and sees the same directory at the socket's path. A container or a service with a
     * private temporary directory has its own server under the same name.
     */
    static boolean runsBeside(ProcessHandle process, Path socket) {
        Path directory = socket.toAbsolutePath().resolveSibling(".");
        try {
            return Files.isSameFile(directory, Path.of("/proc/" + process.pid() + "/root" + directory));
        } catch (IOException endedOrElsewhere) {
            return false;
        }
    }
}
