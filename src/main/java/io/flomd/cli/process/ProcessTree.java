package io.flomd.cli.process;

import io.flomd.cli.terminal.Termination;
import io.flomd.cli.terminal.Termination.KillMode;
import io.flomd.resource.TaskName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The command's process and all processes that it has started, which are the <em>members</em> of the tree.
 *
 * <p>The command stays in the process group and terminal of {@code flom}, as scripts and shells expect, so there is no
 * separate group to signal. Members are instead found as descendants of known members, and by a mark in their
 * environment, which also finds orphans. A {@link ProcessHandle} never refers to a later process that reuses the id.
 * Thread-safe.
 */
public final class ProcessTree {
    /**
     * The environment variable that contains the marks of any outer {@code flom} commands, followed by this command's
     * mark.
     */
    public static final String MARK_VARIABLE = TaskName.VARIABLE;

    private static final int SEARCH_INTERVAL_MILLIS = 20;
    private static final int SURVIVOR_INTERVAL_MILLIS = 1000;
    private static final int SENDER_LIMIT_SECONDS = 5;
    private static final int PARENT = 1;
    private static final int GROUP = 2;
    private static final int FOREGROUND_GROUP = 5;
    private static final int START_TIME = 19;

    private final Set<ProcessHandle> members = new LinkedHashSet<>();
    private final String mark;
    private final Termination termination;
    private @Nullable StartedCommand command;
    /** The command's own process; null if it is not known yet, or exited before it was queried. */
    private @Nullable ProcessHandle root;

    /**
     * When the grace period ends at the latest, as a value of {@link System#nanoTime()}; null if only
     * {@code --kill-after} limits it.
     */
    private volatile @Nullable Long killByNanos;

    private volatile @Nullable Survivors survivors;

    /** Decides how long a termination waits for processes that KILL does not end. */
    public interface Survivors {
        /** Is called about once a second, and returns whether to go on waiting. */
        boolean areAwaited(List<ProcessHandle> processes);
    }

    public void waitForSurvivors(Survivors wait) {
        survivors = wait;
    }

    public static String newMark(long flom) {
        return flom + "." + Long.toHexString(System.nanoTime());
    }

    /**
     * Whether the last mark in {@code mark}, a value of {@code MARK_VARIABLE}, was created by the flom process with
     * this id.
     */
    static boolean isMarkOf(String mark, String flom) {
        return mark.startsWith(flom + ".", mark.lastIndexOf(TaskName.SEPARATOR) + 1);
    }

    static @Nullable String parent(long pid) {
        String[] stat = stat(pid);
        return stat == null ? null : stat[PARENT];
    }

    public ProcessTree(String mark, Termination termination) {
        this.mark = mark;
        this.termination = termination;
    }

    synchronized void add(ProcessHandle process) {
        root = process;
        members.add(process);
    }

    /**
     * Adds the command. Its {@code ProcessHandle} is looked up only when it is needed, because the first such lookup in
     * a JVM takes longer than acquiring a lock.
     */
    public synchronized void add(StartedCommand started) {
        command = started;
    }

    /**
     * Sends a signal to the current {@linkplain #recipients recipients}.
     *
     * @param name the signal's name without {@code SIG}
     * @param informed a process group to skip because it has already received the signal, or null
     */
    void signal(String name, @Nullable String informed) {
        List<ProcessHandle> targets = new ArrayList<>();
        for (ProcessHandle member : recipients(search())) {
            if (informed == null || !informed.equals(group(member.pid()))) {
                targets.add(member);
            }
        }
        send(name, targets);
    }

    /**
     * Returns the processes that should receive a signal now. With {@code --kill-mode=mixed}, only the command itself
     * receives signals until it has exited.
     */
    private synchronized List<ProcessHandle> recipients(List<ProcessHandle> alive) {
        boolean isOnlyRoot = termination.mode() == KillMode.MIXED && root != null && alive.contains(root);
        return isOnlyRoot ? List.of(root) : alive;
    }

    static @Nullable String group(long pid) {
        String[] stat = stat(pid);
        return stat == null ? null : stat[GROUP];
    }

    /**
     * Returns the process group of a process if that group is in the foreground of the process's terminal. Otherwise
     * returns null.
     */
    static @Nullable String foregroundGroup(long pid) {
        String[] stat = stat(pid);
        return stat != null && stat[GROUP].equals(stat[FOREGROUND_GROUP]) ? stat[GROUP] : null;
    }

    /**
     * Terminates the command's processes. Each one gets TERM as soon as it becomes a {@linkplain #recipients
     * recipient}, and all that remain after the grace period get KILL. Processes that a TERM handler starts get no TERM
     * while the process that runs the handler is alive.
     *
     * @return whether all members have exited
     */
    public boolean terminate() {
        return signalUntilEnd("TERM", termination.killAfterMillis()) || kill();
    }

    /**
     * Waits for the command's remaining processes after a signal has made the command exit, and kills them after the
     * grace period. With {@code --kill-mode=mixed} they have not received that signal, so they get TERM first.
     *
     * @return whether all members have exited
     */
    public boolean awaitEnd() {
        return termination.mode() == KillMode.MIXED
                ? terminate()
                : signalUntilEnd(null, termination.killAfterMillis()) || kill();
    }

    /** Ends the grace period of a current or later termination after this time at the latest. */
    public void killWithin(Duration time) {
        killByNanos = System.nanoTime() + time.toNanos();
    }

    private boolean isKillDue() {
        Long due = killByNanos;
        return due != null && System.nanoTime() - due >= 0;
    }

    private boolean kill() {
        if (signalUntilEnd("KILL", SURVIVOR_INTERVAL_MILLIS)) {
            return true;
        }
        Survivors wait = survivors;
        for (List<ProcessHandle> alive = search();
                wait != null && !alive.isEmpty() && !Thread.currentThread().isInterrupted() && wait.areAwaited(alive);
                alive = search()) {
            send("KILL", alive);
            pause(SURVIVOR_INTERVAL_MILLIS);
        }
        return signalUntilEnd("KILL", Termination.KILL_LIMIT_MILLIS - SURVIVOR_INTERVAL_MILLIS);
    }

    /**
     * Waits until all of the command's processes have exited, and returns false after the timeout. If {@code name} is
     * not null, each process is sent that signal once.
     */
    private boolean signalUntilEnd(@Nullable String name, long limitMillis) {
        Set<ProcessHandle> signalled = new HashSet<>();
        List<ProcessHandle> alive = signalOthers(name, signalled);
        // Start the timer after the first search for processes, which may itself take longer than the timeout.
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMillis);
        while (!alive.isEmpty() && System.nanoTime() < deadlineNanos && ("KILL".equals(name) || !isKillDue())) {
            pause(SEARCH_INTERVAL_MILLIS);
            alive = signalOthers(name, signalled);
        }
        return alive.isEmpty();
    }

    private List<ProcessHandle> signalOthers(@Nullable String name, Set<ProcessHandle> signalled) {
        List<ProcessHandle> alive = search();
        boolean isKill = "KILL".equals(name);
        List<ProcessHandle> others = new ArrayList<>();
        for (ProcessHandle member : isKill ? alive : recipients(alive)) {
            // If a process starts another one after it has received TERM, the new process is part of its cleanup.
            if (!signalled.contains(member) && (isKill || !hasAncestorIn(signalled, member))) {
                others.add(member);
            }
        }
        signalled.addAll(others);
        if (name != null) {
            send(name, others);
        }
        return alive;
    }

    private static boolean hasAncestorIn(Set<ProcessHandle> processes, ProcessHandle process) {
        if (processes.isEmpty()) {
            return false;
        }
        ProcessHandle parent = process.parent().orElse(null);
        return parent != null && (processes.contains(parent) || hasAncestorIn(processes, parent));
    }

    /**
     * Searches for new processes of the command, and returns all that are running. The command's own process comes
     * first.
     */
    private synchronized List<ProcessHandle> search() {
        if (command != null) {
            command.handle().ifPresent(this::add);
            command = null;
        }
        // Remove exited processes before looking for descendants. Java finds descendants by process id alone, and the
        // id may have been reused.
        members.removeIf(member -> !member.isAlive());
        List<ProcessHandle> found = new ArrayList<>();
        for (ProcessHandle member : members) {
            addAll(found, member.descendants().iterator());
        }
        addMarked(found);
        members.addAll(found);
        List<ProcessHandle> alive = new ArrayList<>();
        for (ProcessHandle member : members) {
            if (isRunning(member)) {
                alive.add(member);
            }
        }
        return alive;
    }

    private static void addAll(List<ProcessHandle> list, Iterator<ProcessHandle> more) {
        while (more.hasNext()) {
            list.add(more.next());
        }
    }

    private void addMarked(List<ProcessHandle> found) {
        long self = ProcessHandle.current().pid();
        for (Iterator<ProcessHandle> all = ProcessHandle.allProcesses().iterator(); all.hasNext(); ) {
            ProcessHandle process = all.next();
            if (process.pid() != self && isMarked(process.pid())) {
                found.add(process);
            }
        }
    }

    /**
     * Whether the process has the mark in its environment. This works only on Linux, and only for processes of the same
     * user.
     */
    private boolean isMarked(long pid) {
        try {
            return Files.readString(Path.of("/proc/" + pid + "/environ"), StandardCharsets.ISO_8859_1)
                    .contains(mark);
        } catch (IOException goneOrForeign) {
            return false;
        }
    }

    /** Whether the process is running. Unlike {@link ProcessHandle#isAlive}, this returns false for a zombie. */
    public static boolean isRunning(ProcessHandle process) {
        if (!process.isAlive()) {
            return false;
        }
        String[] stat = stat(process.pid());
        return stat == null ? process.isAlive() : !stat[0].equals("Z");
    }

    /**
     * Returns the start time of a process in clock ticks, or null if the process is gone or the system has no
     * {@code /proc}.
     */
    public static @Nullable String startTime(long pid) {
        String[] stat = stat(pid);
        return stat == null ? null : stat[START_TIME];
    }

    /** Like {@link #startTime}, but also returns null if the process is not a child of {@code parent}. */
    static @Nullable String startTimeOfChild(long pid, long parent) {
        String[] stat = stat(pid);
        return stat == null || !stat[PARENT].equals(Long.toString(parent)) ? null : stat[START_TIME];
    }

    /** Returns the fields of {@code /proc/PID/stat}, starting with the state, or null if the file cannot be read. */
    private static String @Nullable [] stat(long pid) {
        try {
            String text = Files.readString(Path.of("/proc/" + pid + "/stat"), StandardCharsets.ISO_8859_1);
            // Skip the process name, which is in parentheses and may contain any character.
            return text.substring(text.lastIndexOf(')') + 2).split(" ", -1);
        } catch (IOException gone) {
            return null;
        }
    }

    private static void send(String name, List<ProcessHandle> targets) {
        if (targets.isEmpty()) {
            return;
        }
        boolean kill = name.equals("KILL");
        if (!kill && !name.equals("TERM") && sendWithKill(name, targets)) {
            return;
        }
        for (ProcessHandle target : targets) {
            // ProcessHandle can send only TERM and KILL, so TERM is the fallback for any other signal.
            if (kill) {
                target.destroyForcibly();
            } else {
                target.destroy();
            }
        }
    }

    private static boolean sendWithKill(String name, List<ProcessHandle> targets) {
        // Use the shell's built-in kill, because not every system has a kill program.
        List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", "kill \"$@\"", "sh", "-" + name));
        for (ProcessHandle target : targets) {
            words.add(Long.toString(target.pid()));
        }
        try {
            Process sender = new ProcessBuilder(words)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            // Ignore the exit status: if one target has exited meanwhile, kill fails but still signals the others.
            return sender.waitFor(SENDER_LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (IOException noSuchProgram) {
            return false;
        } catch (OutOfMemoryError noReaperThread) {
            // The shell has started, and took the last process that the user's limit allows.
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private static void pause(int millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
