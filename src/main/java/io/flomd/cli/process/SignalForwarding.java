package io.flomd.cli.process;

import io.flomd.cli.terminal.Output;
import io.flomd.cli.terminal.SignalTable;
import io.flomd.cli.terminal.UrgentThread;
import io.flomd.signal.ProcessSignals;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Forwards signals from flom to its command, except those that the user wants ignored. Signals that arrive before the
 * command has started are forwarded when it starts.
 *
 * <p>Normally the launcher script receives the signals. Without a script the JVM receives them, but it can handle fewer
 * kinds of signal.
 *
 * <p>A signal that was sent to the whole process group has already reached the command, and must not be delivered
 * twice. The script detects this case with its <em>guard</em>, a helper process that only such signals reach.
 */
public final class SignalForwarding implements ProcessSignals.Receiver {
    private static final List<String> HANDLED_BY_SCRIPT = List.of("HUP", "INT", "QUIT", "USR1", "USR2", "ALRM", "TERM");
    private static final List<String> HANDLED_BY_JVM = List.of("HUP", "INT", "TERM");
    private static final List<String> SENT_BY_TERMINAL = List.of("INT", "QUIT");
    private static final List<String> TERMINATING = List.of("HUP", "INT", "QUIT", "TERM");
    private static final List<String> NEVER_IGNORED = List.of("KILL", "STOP");
    /** How long to wait for the script's guard process to report that it received the same signal. */
    private static final int GUARD_MILLIS = 200;

    private final Collection<Integer> ignored;
    private final List<String> names;
    private final long flom;
    private final boolean isGuarded;
    /** Signals that are held back until it is known whether the guard process received them too. */
    private final Set<String> undecided = new HashSet<>();
    /** When the guard process last received each signal, in {@link System#nanoTime}. */
    private final Map<String, Long> sentToAll = new HashMap<>();

    private final List<String> early = new ArrayList<>(1);
    private @Nullable ProcessTree target;
    private boolean forwarded;
    private boolean hasCommandEnded;
    private Interruption interruption = Interruption.NONE;
    private @Nullable GroupWitness witness;
    private @Nullable Runnable afterCommand;

    private SignalForwarding(Collection<Integer> ignored, List<String> names, long flom, boolean isGuarded) {
        this.ignored = ignored;
        this.names = names;
        this.flom = flom;
        this.isGuarded = isGuarded;
    }

    /** Returns an instance that handles no signals, for a flom that is embedded in another program. */
    public static SignalForwarding none() {
        return new SignalForwarding(List.of(), List.of(), 0, false);
    }

    public static SignalForwarding begin(Collection<Integer> ignored, Output output, @Nullable Launcher launcher) {
        List<String> names = launcher == null ? HANDLED_BY_JVM : HANDLED_BY_SCRIPT;
        SignalForwarding forwarding = new SignalForwarding(
                ignored, names, launcher == null ? ProcessHandle.current().pid() : launcher.script(), launcher != null);
        if (launcher == null) {
            for (String name : names) {
                ProcessSignals.receive(name, forwarding);
            }
        }
        List<Integer> others = new ArrayList<>();
        for (int number : ignored) {
            String name = SignalTable.shortName(number);
            if (names.contains(name)) {
                continue;
            }
            if (launcher == null ? ProcessSignals.receive(name, forwarding) : !NEVER_IGNORED.contains(name)) {
                others.add(number);
            } else {
                output.err("Warning: couldn't ignore signal " + number + ":SIG" + name);
            }
        }
        if (launcher != null) {
            launcher.receive(others, forwarding);
        }
        return forwarding;
    }

    /** Sets the started command as the target, and forwards the signals that arrived before it started. */
    public void forwardTo(ProcessTree tree) {
        List<String> waiting;
        synchronized (this) {
            target = tree;
            waiting = new ArrayList<>(early);
        }
        for (String name : waiting) {
            send(name, tree);
        }
    }

    /**
     * Makes sure that {@link #interruption} misses no signal to the process group. Call it before the command starts.
     */
    public void watchGroup() {
        witness = isGuarded || names.isEmpty() ? null : GroupWitness.start(ignored);
    }

    /** Records that later signals interrupt nothing. */
    synchronized void onCommandEnd() {
        hasCommandEnded = true;
    }

    /** Returns the first signal that told the command to stop. Call it as soon as the command has exited. */
    public Interruption interruption() throws InterruptedException {
        onCommandEnd();
        Interruption ofGroup = witness == null ? Interruption.NONE : witness.end();
        synchronized (this) {
            return interruption.signal() == 0 ? ofGroup : interruption;
        }
    }

    /** Whether a terminating signal (HUP, INT, QUIT or TERM) was forwarded. */
    public synchronized boolean hasForwarded() {
        return forwarded;
    }

    /** Runs the action when flom is told to terminate, at once if it already was. Call it after the command's end. */
    public void onTermination(Runnable action) {
        synchronized (this) {
            afterCommand = action;
        }
        runIfTerminating();
    }

    private void runIfTerminating() {
        Runnable action;
        synchronized (this) {
            action = forwarded ? afterCommand : null;
        }
        if (action != null) {
            action.run();
        }
    }

    @Override
    public void onSignal(String name) {
        if (ignored.contains(SignalTable.number("SIG" + name)) || !names.contains(name)) {
            return;
        }
        synchronized (this) {
            forwarded |= TERMINATING.contains(name);
            if (!hasCommandEnded && interruption.signal() == 0) {
                interruption = Interruption.by(name);
            }
        }
        runIfTerminating();
        ProcessTree tree;
        synchronized (this) {
            tree = target;
            if (tree == null) {
                early.add(name);
                return;
            }
            if (isGuarded && !SENT_BY_TERMINAL.contains(name)) {
                if (undecided.add(name)) {
                    new Decision(name, tree).begin();
                }
                return;
            }
        }
        send(name, tree);
    }

    /**
     * Records that a signal was sent to the whole process group, as systemd and {@code timeout} do. The command has
     * already received it, so it is not forwarded to that group again.
     */
    synchronized void onSignalToAll(String name) {
        sentToAll.put(name, System.nanoTime());
    }

    private synchronized boolean wasSentToAll(String name, long sinceNanos) {
        undecided.remove(name);
        Long when = sentToAll.get(name);
        return when != null && when - sinceNanos > 0;
    }

    /**
     * Waits briefly to learn whether the launcher script's guard process received the same signal, which means that the
     * whole process group did. Then forwards the signal to the processes that have not received it.
     */
    private final class Decision extends UrgentThread {
        private final String name;
        private final ProcessTree tree;
        private final long earliestNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(GUARD_MILLIS);

        Decision(String name, ProcessTree tree) {
            super("flom-signal");
            this.name = name;
            this.tree = tree;
            setDaemon(true);
        }

        @Override
        public void run() {
            try {
                sleep(GUARD_MILLIS);
            } catch (InterruptedException sendNow) {
                interrupt();
            }
            tree.signal(name, wasSentToAll(name, earliestNanos) ? ProcessTree.group(flom) : null);
        }
    }

    /**
     * Forwards a signal. For Ctrl-C, the terminal's foreground process group is skipped, because it has already
     * received the signal. Many programs abort without cleaning up if they are interrupted twice.
     */
    private void send(String name, ProcessTree tree) {
        tree.signal(name, SENT_BY_TERMINAL.contains(name) ? ProcessTree.foregroundGroup(flom) : null);
    }
}
