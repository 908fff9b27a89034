package io.flomd.client.transport;

import java.util.List;

/** Runs every action in a list, even if some of them throw. */
public final class RunAll {
    private RunAll() {}

    /** Runs each action, even if an earlier one fails, and then throws the first failure. */
    public static void run(List<Runnable> all) {
        Throwable first = null;
        for (Runnable one : all) {
            try {
                one.run();
            } catch (RuntimeException | Error e) {
                if (first == null) {
                    first = e;
                } else {
                    first.addSuppressed(e);
                }
            }
        }
        if (first instanceof Error error) {
            throw error;
        }
        if (first instanceof RuntimeException exception) {
            throw exception;
        }
    }
}
