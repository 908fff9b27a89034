package io.flomd.cli;

import io.flomd.resource.EscapedText;

/** Checks the options that make flom do something else than run a command. */
final class Actions {
    private static final String[] OPTIONS = {
        "quiesce-exit", "immediate-exit", "take", "extend", "release-key", "release", "show", "console"
    };

    private Actions() {}

    /** @throws CommandFailure if there are two actions, or an action and a command that it would not run */
    static void check(CommandOptions options) throws CommandFailure {
        String action = null;
        for (String option : OPTIONS) {
            if (options.has(option) && action != null) {
                throw CommandFailure.error(
                        "flom: --" + action + " and --" + option + " are two actions; run flom once for each");
            }
            action = options.has(option) ? option : action;
        }
        // The name for --show may stand where a command does.
        int names = "show".equals(action) && options.value("show") == null ? 1 : 0;
        if (action != null && options.words().size() > names) {
            throw CommandFailure.error("flom: --" + action + " runs no command, but '"
                    + EscapedText.of(options.words().get(names)) + "' is one" + advice(action));
        }
    }

    private static String advice(String action) {
        return switch (action) {
            case "take", "release-key" -> "; --hold=TIME limits the time of a command";
            case "quiesce-exit", "immediate-exit" ->
                "; -x and -X shut the server down, and a lock is exclusive without an option";
            default -> "";
        };
    }
}
