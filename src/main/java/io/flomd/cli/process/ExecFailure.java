package io.flomd.cli.process;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds out why a command cannot be executed. */
public final class ExecFailure {
    /** The kernel reads only this many bytes of a script to find its interpreter. */
    private static final int FIRST_LINE_BYTES = 256;

    /** Shell keywords and built-ins. A command that starts with one of them needs a shell. */
    private static final Set<String> SHELL_WORDS = Set.of(
            ".", "alias", "cd", "eval", "exec", "export", "for", "if", "set", "source", "trap", "ulimit", "umask",
            "unset", "until", "while", "{", "!");

    private static final String FOR_A_SHELL = "; to run a shell command, use sh -c 'COMMAND'";

    private ExecFailure() {}

    /**
     * Whether the program certainly cannot be executed now.
     *
     * @param path the value of {@code PATH}, or null if it is not set
     */
    public static boolean isCertain(String word, @Nullable String path) {
        String folders = word.indexOf('/') >= 0 ? "" : path;
        if (folders == null || !isPlain(word + folders)) {
            return false;
        }
        for (String folder : folders.split(":", -1)) {
            File file = folder.isEmpty() ? new File(word) : new File(folder, word);
            if (file.isFile() && file.canExecute() && !lacksInterpreter(file)) {
                return false;
            }
        }
        return true;
    }

    /** Whether Java and a shell find the same file under this name, in any locale. */
    private static boolean isPlain(String name) {
        return StandardCharsets.US_ASCII.newEncoder().canEncode(name) && name.indexOf('~') < 0;
    }

    private static boolean lacksInterpreter(File file) {
        String line = firstLine(file);
        String interpreter =
                line.startsWith("#!") ? line.substring(2).stripLeading().split("[ \t]", 2)[0] : "";
        return !interpreter.isEmpty() && isPlain(interpreter) && !new File(interpreter).canExecute();
    }

    /** Returns an empty string if the file cannot be read. */
    private static String firstLine(File file) {
        try (InputStream in = new FileInputStream(file)) {
            return new String(in.readNBytes(FIRST_LINE_BYTES), StandardCharsets.UTF_8).split("\n", 2)[0];
        } catch (IOException e) {
            return "";
        }
    }

    /**
     * Explains why a program cannot be executed.
     *
     * @param path the value of {@code PATH}
     */
    public static String reason(String word, String path) {
        if (word.indexOf('/') >= 0) {
            return reason(new File(word), word)
                    + (word.indexOf(' ') >= 0 && !new File(word).exists() ? FOR_A_SHELL : "");
        }
        for (String folder : path.split(":", -1)) {
            File file = new File(folder.isEmpty() ? "." : folder, word);
            if (file.isFile()) {
                return reason(file, file.getPath());
            }
        }
        String advice = "";
        if (word.indexOf(' ') >= 0 || word.indexOf('=') > 0 || SHELL_WORDS.contains(word)) {
            advice = FOR_A_SHELL;
        } else if (new File(word).isFile()) {
            advice = "; to run the file in the current directory, use ./" + word;
        }
        return "cannot find program '" + word + "' in PATH" + advice;
    }

    private static String reason(File file, String name) {
        if (file.isDirectory()) {
            return "'" + name + "' is a directory";
        }
        if (!file.exists()) {
            return "cannot find file '" + name + "'";
        }
        if (!file.canExecute()) {
            return "'" + name + "' is not executable; set the permission with chmod +x";
        }
        return "the system cannot execute '" + name + "'" + mistakeInFirstLine(file);
    }

    /** Describes what is wrong with a script's {@code #!} line. The result is empty if the line has no mistake. */
    private static String mistakeInFirstLine(File file) {
        String line = firstLine(file);
        if (!line.startsWith("#!")) {
            return "";
        }
        if (line.endsWith("\r")) {
            return ": it has Windows line endings; convert them to Unix line endings";
        }
        String interpreter = line.substring(2).strip().split("[ \t]", 2)[0];
        return new File(interpreter).canExecute()
                ? ""
                : ": its interpreter '" + interpreter + "' is missing or not executable";
    }
}
