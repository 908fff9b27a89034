package io.flomd.resource;

import org.jspecify.annotations.Nullable;

/**
 * The name of a task. The server uses task names to detect deadlocks. A task is a thread, or a command of {@code flom}
 * with all its processes. A task is assumed to release no locks while one of its requests is waiting.
 *
 * <p>The name of a nested task consists of the name of the enclosing task, a colon, and its own name.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class TaskName {
    /** Maximum length in characters. A longer name is treated as unknown. */
    public static final int MAX_LENGTH = 200;

    /** Environment variable through which {@code flom} passes its task name to the command that it runs. */
    public static final String VARIABLE = "FLOM_COMMAND_MARK";

    public static final char SEPARATOR = ':';

    private TaskName() {}

    /** Returns null if the text is not a valid name. */
    public static @Nullable String orNull(@Nullable String text) {
        return text != null && !text.isEmpty() && text.length() <= MAX_LENGTH && isVisibleAscii(text) ? text : null;
    }

    /**
     * Returns the name of a task.
     *
     * @param outer name of the outer task; null if there is none
     * @param own unique name of this task
     * @return null if the name would be invalid or too long
     */
    public static @Nullable String within(@Nullable String outer, String own) {
        return orNull(outer == null || outer.isEmpty() ? own : outer + SEPARATOR + own);
    }

    /** Returns the name of the outer task; null if there is none. */
    public static @Nullable String outerOf(String task) {
        int end = task.lastIndexOf(SEPARATOR);
        return end < 0 ? null : task.substring(0, end);
    }

    /** Whether {@code task} equals {@code outer} or is nested in it. */
    public static boolean isSameOrWithin(String task, String outer) {
        return task.startsWith(outer) && (task.length() == outer.length() || task.charAt(outer.length()) == SEPARATOR);
    }

    private static boolean isVisibleAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c <= ' ' || c > '~') {
                return false;
            }
        }
        return true;
    }
}
