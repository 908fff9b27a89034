package io.flomd.cli.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Restores the environment with which the launcher script was started, so that the command inherits it unchanged. A
 * shell drops variables whose names it cannot use, and adds variables of its own.
 */
final class LauncherEnvironment {
    /**
     * Variables that the script changes only for this JVM. They are restored for the command, because the user's Java
     * options are meant for the command and not for flom.
     */
    private static final List<String> OWN = List.of("LC_ALL", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    private LauncherEnvironment() {}

    /**
     * Returns the lines that tell the script how to restore its original environment. Each character represents one
     * byte.
     */
    static List<String> differences(long script) {
        try {
            return differences(
                    Files.readAllBytes(Path.of("/proc/" + script + "/environ")),
                    Files.readAllBytes(Path.of("/proc/self/environ")));
        } catch (IOException unreadable) {
            return List.of();
        }
    }

    /**
     * Compares two environments in the format of {@code /proc/PID/environ}, skipping the variables that flom sets
     * itself.
     */
    static List<String> differences(byte[] given, byte[] passedOn) {
        Map<String, String> wanted = variables(given);
        Map<String, String> actual = variables(passedOn);
        List<String> lines = new ArrayList<>();
        for (Map.Entry<String, String> variable : wanted.entrySet()) {
            String name = variable.getKey();
            boolean differs = !variable.getValue().equals(actual.get(name));
            // The launcher script uses lower-case names for its own variables. It may have overwritten a user's
            // variable with such a name, so always restore those variables.
            boolean mayBeScriptVariable = name.equals(name.toLowerCase(Locale.ROOT));
            if (!isOurs(name) && (differs || mayBeScriptVariable)) {
                lines.add("keep " + Launcher.encodeLines(name + "=" + variable.getValue()));
            }
        }
        for (String name : actual.keySet()) {
            if (!isOurs(name) && !wanted.containsKey(name)) {
                lines.add("drop " + name);
            }
        }
        return lines;
    }

    private static boolean isOurs(String name) {
        return OWN.contains(name) || name.equals(ProcessTree.MARK_VARIABLE) || ChildCommand.isLockVariable(name);
    }

    private static Map<String, String> variables(byte[] environment) {
        Map<String, String> variables = new LinkedHashMap<>();
        for (String entry : new String(environment, StandardCharsets.ISO_8859_1).split("\0", -1)) {
            int equals = entry.indexOf('=');
            if (equals > 0) {
                variables.putIfAbsent(entry.substring(0, equals), entry.substring(equals + 1));
            }
        }
        return variables;
    }
}
