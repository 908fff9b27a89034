package io.flomd.cli.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Inspects the command of an outer {@code flom} that started this one, directly or through other processes. Deadlock
 * detection needs to know whether that command is blocked while this flom waits.
 */
public final class OuterCommand {
    private static final String INIT = "1";

    private OuterCommand() {}

    /**
     * Returns {@code mark} if the outer command is waiting for this {@code flom} to exit, and null if the two run
     * concurrently.
     *
     * <p>The two run concurrently if a process between them in the process tree has exited, or has since started
     * another child. A pipeline counts as one child. Only Linux exposes this; on other systems the outer command is
     * assumed to wait.
     *
     * @param flom the id of the process that users see as this {@code flom}
     */
    public static @Nullable String waiting(long flom, @Nullable String mark) {
        if (mark == null) {
            return null;
        }
        try {
            String process = Long.toString(flom);
            String parent = ProcessTree.parent(flom);
            while (parent != null && !ProcessTree.isMarkOf(mark, parent)) {
                if (parent.equals(INIT) || hasStartedAnotherChild(parent, process)) {
                    return null;
                }
                process = parent;
                parent = ProcessTree.parent(Long.parseLong(process));
            }
            return mark;
        } catch (IOException notShown) {
            return mark;
        }
    }

    private static boolean hasStartedAnotherChild(String parent, String process) throws IOException {
        Path list = Path.of("/proc", parent, "task", parent, "children");
        // The kernel lists the children in the order in which they were started.
        List<String> children =
                List.of(Files.readString(list, StandardCharsets.US_ASCII).split(" ", -1));
        int own = children.indexOf(process);
        for (String later : children.subList(own + 1, own < 0 ? 0 : children.size() - 1)) {
            if (!readsPipe(later, parent)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the process reads from a pipe that it did not inherit, which makes it a later stage of a pipeline. */
    private static boolean readsPipe(String process, String parent) {
        String input = input(process);
        return input.startsWith("pipe:") && !input.equals(input(parent));
    }

    private static String input(String process) {
        try {
            return Files.readSymbolicLink(Path.of("/proc", process, "fd", "0")).toString();
        } catch (IOException gone) {
            return "";
        }
    }
}
