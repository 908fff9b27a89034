package io.flomd.cli.process;

import io.flomd.cli.options.NamedLocks;
import io.flomd.cli.options.SettingsReader;
import io.flomd.cli.terminal.StandardStreams;
import io.flomd.cli.terminal.Termination;
import io.flomd.client.HeldLock;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The command that runs while the lock is held. */
public record ChildCommand(List<String> words, @Nullable String element, Map<String, String> variables) {
    private static final String RESOURCE = "FLOM_RESOURCE";
    private static final String ELEMENT = "FLOM_ELEMENT";
    private static final String TOKEN = "FLOM_FENCING_TOKEN";

    /**
     * Creates the command, with environment variables that describe its locks. The variables of the second lock have
     * the suffix {@code _2}, and so on. The element of the first lock is also appended as the last argument.
     *
     * @param wanted the locks that the command line requests
     * @param locks the granted locks, in the same order; empty if the command runs without a lock
     * @param under the key of the reservation under which the command runs, or null
     * @param mark a unique value that identifies the command and all processes that it starts
     */
    public static ChildCommand of(
            List<String> words,
            List<NamedLocks.Lock> wanted,
            List<HeldLock> locks,
            @Nullable String under,
            String mark) {
        Map<String, String> variables = new HashMap<>();
        String outer = System.getenv(ProcessTree.MARK_VARIABLE);
        variables.put(ProcessTree.MARK_VARIABLE, outer == null ? mark : outer + ":" + mark);
        if (under != null) {
            variables.put(SettingsReader.UNDER_VARIABLE, under);
        }
        for (int i = 0; i < wanted.size(); i++) {
            HeldLock lock = locks.isEmpty() ? null : locks.get(i);
            String end = i == 0 ? "" : "_" + (i + 1);
            // Set the variable with the resource name even if the command runs without a lock. A script that
            // re-executes itself under flom checks this variable to avoid an endless loop.
            variables.put(RESOURCE + end, wanted.get(i).name().text());
            String element = lock == null ? wanted.get(i).element() : lock.element();
            if (element != null) {
                variables.put(ELEMENT + end, lock == null ? element : String.join(" ", lock.elements()));
            }
            if (lock != null && lock.token().isPresent()) {
                variables.put(TOKEN + end, Long.toString(lock.token().getAsLong()));
            }
        }
        String element = variables.get(ELEMENT);
        List<String> all = new ArrayList<>(words);
        if (element != null) {
            all.add(element);
        }
        return new ChildCommand(all, element, variables);
    }

    /**
     * Whether this is one of the environment variables that describe a lock, including those that an outer flom has
     * set.
     */
    static boolean isLockVariable(String variable) {
        // Scan by hand, because using a regular expression would take a tenth of flom's startup time.
        int digits = variable.length();
        while (digits > 0 && variable.charAt(digits - 1) >= '0' && variable.charAt(digits - 1) <= '9') {
            digits--;
        }
        boolean isNumbered = digits < variable.length() && variable.startsWith("_", digits - 1);
        String name = isNumbered ? variable.substring(0, digits - 1) : variable;
        return name.equals(RESOURCE) || name.equals(ELEMENT) || name.equals(TOKEN);
    }

    /**
     * Starts the command as a child of this process.
     *
     * @throws IOException if the command cannot be executed
     */
    public StartedCommand start() throws IOException {
        boolean plain = canPass(words) && canPass(variables.values());
        List<String> all = new ArrayList<>(OwnRuntime.restoringOptions(System.getenv()));
        if (!plain || !all.isEmpty()) {
            // A shell would report a missing program as the command's own failure.
            requireExecutable(words.get(0));
        }
        all.addAll(plain ? words : throughShell());
        ProcessBuilder builder = new ProcessBuilder(all);
        StandardStreams.passOn(builder);
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(ChildCommand::isLockVariable);
        environment.putAll(variables);
        return new SpawnedCommand(builder.start());
    }

    /**
     * Starts the command through the {@linkplain Launcher launcher script}.
     *
     * @param wordsBefore the number of flom's own arguments that precede the command
     * @throws IOException if the command cannot be executed
     */
    public StartedCommand start(Launcher launcher, int wordsBefore, ProcessTree tree, @Nullable Termination ifKilled)
            throws IOException, InterruptedException {
        launcher.start(wordsBefore, element, variables, tree, ifKilled);
        return launcher;
    }

    /** A command that is a child of this process. */
    private record SpawnedCommand(Process process) implements StartedCommand {
        @Override
        public Optional<ProcessHandle> handle() {
            return Optional.of(process.toHandle());
        }

        @Override
        public int await() throws InterruptedException {
            return process.waitFor();
        }

        @Override
        public boolean await(long millis) throws InterruptedException {
            return process.waitFor(millis, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Whether the locale's encoding can represent these strings, so that the JDK passes them to a process unchanged.
     */
    private static boolean canPass(Collection<String> words) {
        for (String word : words) {
            if (!isAscii(word) && !nativeCharset().newEncoder().canEncode(word)) {
                return false;
            }
        }
        return true;
    }

    private static Charset nativeCharset() {
        return Charset.forName(System.getProperty("sun.jnu.encoding", "US-ASCII"));
    }

    private static boolean isAscii(String word) {
        for (int i = 0; i < word.length(); i++) {
            if (word.charAt(i) > 0x7F) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns an ASCII-only shell command that decodes the arguments and variables from octal escapes and then executes
     * the command.
     */
    private List<String> throughShell() {
        StringBuilder script = new StringBuilder();
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            appendAssignment(script, variable.getKey(), variable.getValue());
        }
        StringBuilder exec = new StringBuilder("exec");
        for (int i = 0; i < words.size(); i++) {
            appendAssignment(script, "w" + i, words.get(i));
            exec.append(" \"$w").append(i).append('"');
        }
        return List.of("/bin/sh", "-c", script.append(exec).toString());
    }

    private static void appendAssignment(StringBuilder script, String variable, String value) {
        script.append(variable).append("=$(printf '");
        for (byte b : value.getBytes(StandardCharsets.UTF_8)) {
            String octal = Integer.toOctalString(b & 0xFF);
            script.append('\\').append("000", 0, 3 - octal.length()).append(octal);
        }
        // The appended dot protects trailing newlines, which command substitution would strip.
        script.append(".'); ").append(variable).append("=${").append(variable).append("%.}\n");
    }

    private static void requireExecutable(String word) throws IOException {
        String path = word.indexOf('/') >= 0 ? "" : System.getenv().getOrDefault("PATH", "/bin:/usr/bin");
        for (String directory : path.split(":", -1)) {
            File file = new File(directory.isEmpty() ? word : directory + "/" + word);
            if (file.isFile() && file.canExecute()) {
                return;
            }
        }
        throw new IOException("Cannot run program \"" + word + "\"");
    }
}
