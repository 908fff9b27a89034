package io.flomd.cli.process;

import io.flomd.cli.terminal.ExitStatus;
import io.flomd.cli.terminal.Termination;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringTokenizer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The connection to the launcher script: the {@code flom} shell script that started this JVM and that runs the locked
 * command. Only a shell can pass arguments, variables, file descriptors and signals to the command unchanged.
 *
 * <p>The two sides exchange lines. Lines from the script arrive on standard input. Lines to the script are written to a
 * file descriptor that the script specifies. If one side is killed, the other reads end-of-file. The script sends:
 *
 * <ul>
 *   <li>{@code pid PID [GUARD]}: the command has started; {@code GUARD} is the process id of the script's guard
 *   <li>{@code signal NAME}: the script received a signal
 *   <li>{@value #SIGNAL_TO_ALL} {@code NAME}: the script's guard, a helper process, received the signal too, so it was
 *       sent to the whole process group or systemd unit
 *   <li>{@code unable}: the command cannot be executed; sent before {@code pid} or {@code end}
 *   <li>{@code [1] …}: the shell's job status line
 *   <li>{@code end STATUS [BEFORE]}: the command has exited; {@code BEFORE} is the previous status if a signal
 *       interrupted the shell's {@code wait}
 * </ul>
 *
 * <p>This class first sends the lines that {@link #start} writes, and finally {@code exit STATUS} or {@code die
 * SIGNAL}. Thread-safe.
 */
public final class Launcher implements Runnable, StartedCommand {
    /**
     * The system property that the script sets to {@code FD,PID}: the file descriptor from which the script reads, and
     * the script's process id.
     */
    private static final String PROPERTY = "flom.launcher";

    private static final String SIGNAL_TO_ALL = "everybody";
    private static final int SIGNALLED = 128;

    private final OutputStream lines;
    private final long script;
    private @Nullable SignalForwarding receiver;
    /** Processes of the command; null before the script was asked to run it. */
    private @Nullable ProcessTree tree;

    private boolean terminatesOnLoss;
    private boolean runsShutdownHooks;
    private boolean lost;
    private boolean started;
    private boolean unable;
    private long command;
    private long guard;
    /**
     * The start time of the command's process, used to detect a reused process id. Null if the process exited before it
     * could be read.
     */
    private @Nullable String commandStartTime;

    private String state = "";
    private int status = -1;
    private boolean signalled;

    private Launcher(OutputStream lines, long script) {
        this.lines = lines;
        this.script = script;
    }

    /**
     * Simulates a launcher script whose command succeeds immediately, so that a training run loads the same classes as
     * a real run.
     *
     * @param copy receives the lines that are sent to the script
     */
    public static Launcher simulated(OutputStream copy) {
        SimulatedScript script = new SimulatedScript(copy);
        Launcher launcher = new Launcher(script, ProcessHandle.current().pid());
        script.launcher = launcher;
        return launcher;
    }

    private static final class SimulatedScript extends OutputStream {
        private final OutputStream copy;
        private @Nullable Launcher launcher;

        SimulatedScript(OutputStream copy) {
            this.copy = copy;
        }

        @Override
        public void write(int unused) {}

        @Override
        public void write(byte[] line) throws IOException {
            copy.write(line);
            Launcher reader = launcher;
            if (reader != null && new String(line, StandardCharsets.US_ASCII).equals("run\n")) {
                long pid = ProcessHandle.current().pid();
                String lines = "pid " + pid + "\n[1] + " + pid + " Done\nend 0 0\n";
                reader.read(new ByteArrayInputStream(lines.getBytes(StandardCharsets.US_ASCII)));
            }
        }
    }

    /** Connects to the script that started this JVM. Returns null if it was started directly. */
    public static @Nullable Launcher ofProcess() {
        String property = System.getProperty(PROPERTY);
        if (property == null) {
            return null;
        }
        String[] numbers = property.split(",", 2);
        try {
            OutputStream lines = new FileOutputStream("/proc/self/fd/" + numbers[0]);
            Launcher launcher = new Launcher(lines, Long.parseLong(numbers[1]));
            Thread thread = new Thread(launcher, "flom-launcher");
            thread.setDaemon(true);
            thread.start();
            return launcher;
        } catch (IOException gone) {
            throw new IllegalStateException("the script that started this process has exited", gone);
        }
    }

    /**
     * Returns a command prefix that restores the default signal handling. The script makes this JVM ignore signals, and
     * a child process would inherit that.
     */
    public static List<String> receivingSignals() {
        return List.of(
                "/bin/sh",
                "-c",
                "env --default-signal true 2>/dev/null && exec env --default-signal \"$@\"; exec \"$@\"",
                "sh");
    }

    /**
     * Chooses how this JVM exits if the script dies before it has started the command. After this call, the JVM runs
     * its shutdown hooks instead of halting.
     */
    public synchronized void runShutdownHooks() {
        runsShutdownHooks = true;
    }

    /** Returns the process id of the script, which users see as flom. */
    public long script() {
        return script;
    }

    /**
     * Sets up signal handling in the script.
     *
     * @param ignored the numbers of the signals that the script must ignore
     * @param newReceiver receives the other signals that reach the script while the command runs
     */
    void receive(List<Integer> ignored, SignalForwarding newReceiver) {
        for (int number : ignored) {
            send("ignore " + number, StandardCharsets.US_ASCII);
        }
        synchronized (this) {
            receiver = newReceiver;
        }
    }

    /**
     * Tells the script to run the command, and waits until it has started.
     *
     * @param wordsBefore the number of flom's own arguments that precede the command
     * @param element an argument to append, or null
     * @param newTree the command's processes
     * @param ifKilled how those processes are terminated if this JVM is killed. With null, they also survive the script
     * @throws IOException if the command cannot be executed
     */
    void start(
            int wordsBefore,
            @Nullable String element,
            Map<String, String> variables,
            ProcessTree newTree,
            @Nullable Termination ifKilled)
            throws InterruptedException, IOException {
        send("shift " + wordsBefore, StandardCharsets.US_ASCII);
        if (element != null) {
            send("element " + encodeLines(element), StandardCharsets.UTF_8);
        }
        send("words-end", StandardCharsets.US_ASCII);
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            send("set " + variable.getKey() + " " + encodeLines(variable.getValue()), StandardCharsets.UTF_8);
        }
        for (String difference : LauncherEnvironment.differences(script)) {
            send(difference, StandardCharsets.ISO_8859_1);
        }
        if (ifKilled != null) {
            send("watch " + ifKilled.encode(), StandardCharsets.US_ASCII);
        }
        synchronized (this) {
            tree = newTree;
            terminatesOnLoss = ifKilled != null;
        }
        send("run", StandardCharsets.US_ASCII);
        synchronized (this) {
            while (!started && !unable && status < 0 && !lost) {
                wait();
            }
            if (unable) {
                throw new IOException("the command cannot be executed");
            }
        }
    }

    /**
     * Encodes a value for the line protocol: each line break starts a continuation line with the prefix {@code more}.
     */
    static String encodeLines(String value) {
        return value.replace("\n", "\nmore ");
    }

    @Override
    public synchronized Optional<ProcessHandle> handle() {
        return commandStartTime != null && commandStartTime.equals(ProcessTree.startTime(command))
                ? ProcessHandle.of(command)
                : Optional.empty();
    }

    @Override
    public synchronized int await() throws InterruptedException {
        while (status < 0) {
            wait();
        }
        return status;
    }

    @Override
    public synchronized boolean await(long millis) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        for (long left = millis; status < 0 && left > 0; ) {
            wait(left);
            left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        }
        return status >= 0;
    }

    /**
     * Tells the script to exit with this status. If the status means that a signal killed the command, the script kills
     * itself with the same signal.
     */
    public void end(int exitStatus) {
        boolean dies;
        synchronized (this) {
            dies = signalled && exitStatus == status;
        }
        String line = dies ? "die " + (exitStatus - SIGNALLED) : "exit " + exitStatus;
        send(line, StandardCharsets.US_ASCII);
    }

    private synchronized void send(String line, Charset charset) {
        try {
            lines.write((line + "\n").getBytes(charset));
        } catch (IOException scriptIsGone) {
            // The reader thread notices that the script has exited.
        }
    }

    @Override
    public void run() {
        read(new FileInputStream(FileDescriptor.in));
    }

    private void read(InputStream stream) {
        try (BufferedReader reader = new BufferedReader(new InputStreamReader(stream, StandardCharsets.ISO_8859_1))) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                accept(line);
            }
        } catch (IOException | RuntimeException | Error e) {
            // Treat any failure as the death of the script. Otherwise flom would wait for the command forever.
        }
        onEnd();
    }

    private void accept(String line) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
            case "pid" -> onStart(Long.parseLong(words[1]), words.length > 2 ? Long.parseLong(words[2]) : 0);
            case "signal" -> onSignal(words[1], false);
            case SIGNAL_TO_ALL -> onSignal(words[1], true);
            case "end" -> onEnd(Integer.parseInt(words[1]), words.length > 2 ? Integer.parseInt(words[2]) : -1);
            case "unable" -> onUnable();
            default -> onState(line);
        }
    }

    /**
     * Returns the id of the script's process that terminates the command if this JVM is killed, or 0 if it is unknown.
     */
    public synchronized long guard() {
        return guard;
    }

    private synchronized void onStart(long pid, long guardPid) {
        guard = guardPid;
        command = pid;
        // Check that the process is a child of the script, because the command may have exited and its process id may
        // have been reused.
        commandStartTime = ProcessTree.startTimeOfChild(pid, script);
        started = true;
        notifyAll();
    }

    private synchronized void onUnable() {
        unable = true;
        notifyAll();
    }

    public synchronized boolean isUnable() {
        return unable;
    }

    private synchronized void onState(String line) {
        if (line.contains(" " + command + " ")) {
            state = line;
        }
    }

    private void onSignal(String name, boolean sentToAll) {
        SignalForwarding known;
        synchronized (this) {
            known = receiver;
        }
        if (known != null && sentToAll) {
            known.onSignalToAll(name);
        } else if (known != null) {
            known.onSignal(name);
        }
    }

    private synchronized void onEnd(int last, int before) {
        boolean lastIsFromSignal = before >= 0 && !isExit(state, last) && (last == 127 || isExit(state, before));
        status = lastIsFromSignal ? before : last;
        signalled = status > SIGNALLED && !state.isEmpty() && !isExit(state, status);
        if (receiver != null) {
            receiver.onCommandEnd();
        }
        notifyAll();
    }

    /**
     * Whether the shell's job status line shows a normal exit with this status. After a signal, the line contains no
     * status number.
     */
    static boolean isExit(String state, int status) {
        // Skip the job number and the process id. The status follows a word, as in "Done(3)" or "Exit 3".
        StringTokenizer words = new StringTokenizer(state, " ()");
        for (int i = 0; words.hasMoreTokens(); i++) {
            if (words.nextToken().equals(Integer.toString(status)) && i >= 2) {
                return true;
            }
        }
        return false;
    }

    /** Called when the pipe from the script closes. If the command has not exited yet, the script was killed. */
    private void onEnd() {
        ProcessTree lostTree;
        boolean inOrder;
        synchronized (this) {
            inOrder = runsShutdownHooks;
            if (status >= 0) {
                return;
            }
            lost = true;
            lostTree = tree;
            notifyAll();
        }
        if (lostTree == null) {
            // The script died before the command started, so exit. That also withdraws any pending lock request.
            if (inOrder) {
                Runtime.getRuntime().exit(ExitStatus.GENERIC_ERROR);
            }
            Runtime.getRuntime().halt(ExitStatus.GENERIC_ERROR);
        } else if (terminatesOnLoss) {
            lostTree.terminate();
        }
        synchronized (this) {
            status = ExitStatus.GENERIC_ERROR;
            notifyAll();
        }
    }
}
