package io.flomd.peers;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds command lines that use the same JDK as this process. */
final class JavaCommand {
    static final String PROGRAM =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private JavaCommand() {}

    /** Returns a command that runs a class from this process's class path and works in any directory. */
    static List<String> of(String main, String... arguments) {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
        List<String> command = new ArrayList<>(List.of(PROGRAM, "-cp", classPath, main));
        command.addAll(List.of(arguments));
        return command;
    }
}
