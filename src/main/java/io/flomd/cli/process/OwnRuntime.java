package io.flomd.cli.process;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The Java runtime that {@code src/build/flom-tarball.sh} makes. It contains flom as a module, and only those modules
 * of the JDK that flom needs.
 */
public final class OwnRuntime {
    /** The launcher script hides the command's Java options from this runtime by adding this prefix to their names. */
    private static final String HIDDEN = "FLOM_HIDDEN_";

    private static final List<String> JAVA_OPTIONS = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    private OwnRuntime() {}

    /** Whether flom runs in its own runtime, and not from a jar. */
    public static boolean isInUse() {
        return OwnRuntime.class.getModule().isNamed();
    }

    /** Returns the argument with which this runtime's {@code java} runs a class of flom. */
    static String mainArgument(Class<?> main) {
        return "--module=" + main.getModule().getName() + "/" + main.getName();
    }

    /**
     * Returns the words to put before a command so that it gets its hidden Java options back, or none if it has none. A
     * shell copies the values, because Java would damage bytes that the locale cannot decode.
     */
    static List<String> restoringOptions(Map<String, String> environment) {
        List<String> steps = new ArrayList<>();
        for (String name : JAVA_OPTIONS) {
            if (environment.containsKey(HIDDEN + name)) {
                steps.add("export " + name + "=\"$" + HIDDEN + name + "\"; unset " + HIDDEN + name);
            }
        }
        return steps.isEmpty() ? List.of() : List.of("/bin/sh", "-c", String.join("; ", steps) + "; exec \"$@\"", "sh");
    }
}
