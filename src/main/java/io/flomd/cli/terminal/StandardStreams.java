package io.flomd.cli.terminal;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Inspects the standard streams of this process, and passes them to a command. */
public final class StandardStreams {
    private static final int DEFAULT_WIDTH = 80;

    private StandardStreams() {}

    /**
     * Makes the command inherit the standard streams. A stream that was closed when this process started is replaced
     * with {@code /dev/null}, because the JVM has since reused that file descriptor for another file.
     */
    public static void passOn(ProcessBuilder builder) {
        builder.inheritIO();
        File nowhere = new File("/dev/null");
        if (isJvmFile(0)) {
            builder.redirectInput(nowhere);
        }
        if (isJvmFile(1)) {
            builder.redirectOutput(ProcessBuilder.Redirect.DISCARD);
        }
        if (isJvmFile(2)) {
            builder.redirectError(ProcessBuilder.Redirect.DISCARD);
        }
    }

    private static boolean isJvmFile(int number) {
        try {
            Path file = Files.readSymbolicLink(Path.of("/proc/self/fd/" + number));
            return file.startsWith(Path.of(System.getProperty("java.home")).toRealPath())
                    || file.equals(
                            Path.of(System.getProperty("java.class.path")).toRealPath());
        } catch (IOException unknown) {
            return false;
        }
    }

    /**
     * Whether the stream is a pseudo-terminal.
     *
     * @param descriptor 1 for stdout, or 2 for stderr
     */
    public static boolean isTerminal(int descriptor) {
        return target(descriptor).startsWith("/dev/pts/");
    }

    /** Returns the number of columns of stdout; 0 if it is not a terminal. */
    static int terminalWidth() {
        String target = target(1);
        if (!target.isEmpty() && !target.startsWith("/dev/")) {
            return 0;
        }
        try {
            // Java cannot query the terminal size, so run stty. The size is read from the shell's stderr, because the
            // shell's stdout must remain connected to the terminal.
            Process shell = new ProcessBuilder("/bin/sh", "-c", "[ -t 1 ] || exit; stty size <&1 >&2; exit 0")
                    .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                    .start();
            String size = new String(shell.getErrorStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
            if (shell.waitFor() != 0) {
                return 0;
            }
            // Serial lines and some containers report a size of 0.
            return size.matches("[0-9]+ [1-9][0-9]{0,4}") ? Integer.parseInt(size.split(" ", 2)[1]) : DEFAULT_WIDTH;
        } catch (IOException noShell) {
            return isTerminal(1) ? DEFAULT_WIDTH : 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 0;
        }
    }

    /**
     * Returns what a descriptor refers to: the path of a file or terminal, or a text such as {@code pipe:[4711]}. The
     * result is empty if that is unknown.
     */
    public static String target(int descriptor) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString();
        } catch (IOException e) {
            return "";
        }
    }
}
