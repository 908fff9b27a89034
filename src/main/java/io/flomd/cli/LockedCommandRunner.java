package io.flomd.cli;

import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.options.CommandSettings.KeepIf;
import io.flomd.cli.process.ChildCommand;
import io.flomd.cli.process.ExecFailure;
import io.flomd.cli.process.Interruption;
import io.flomd.cli.process.KillWatcher;
import io.flomd.cli.process.Launcher;
import io.flomd.cli.process.ProcessTree;
import io.flomd.cli.process.SignalForwarding;
import io.flomd.cli.process.StartedCommand;
import io.flomd.cli.terminal.CommandContext;
import io.flomd.cli.terminal.ExitCase;
import io.flomd.cli.terminal.ExitStatus;
import io.flomd.cli.terminal.Output;
import io.flomd.cli.terminal.UrgentThread;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.JobLocks;
import io.flomd.client.LockLoss;
import io.flomd.client.LockLostException;
import io.flomd.resource.ResourceName;
import io.flomd.text.EscapedText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the user's command while the lock is held, and then releases the lock.
 *
 * <p>The guarantee is that no process of the command outlives the lock, unless {@code --on-lost=continue} allows it.
 * Four things can threaten that:
 *
 * <ul>
 *   <li>The lock is lost. The client calls {@link #accept}, which starts a {@link Terminator}.
 *   <li>The time of {@code --hold} expires. {@link TimeLimit} starts the same terminator.
 *   <li>flom receives a signal. {@link SignalForwarding} passes it on, and the lock is released only after all
 *       processes of the command have exited.
 *   <li>This JVM is killed. The launcher script, or else a {@link KillWatcher}, terminates the command.
 * </ul>
 *
 * <p>The command may exit at the same moment as the lock is lost or its time expires. This object's monitor decides
 * that race: once {@link #hasExited} is set, nothing is terminated, and once a terminator has started, flom reports its
 * own status instead of the command's.
 *
 * <p>Messages about termination are printed on other threads, because stderr may be a full pipe. This class is on the
 * startup path of every run, so it implements {@link Consumer} and extends {@link Thread} instead of using lambdas.
 */
final class LockedCommandRunner implements Consumer<LockLoss> {
    /** A {@link KillWatcher} is started only for commands that run longer than this. */
    private static final int UNWATCHED_MILLIS = 20;
    /** How long to wait for a message to be written, in case nothing reads from stderr. */
    private static final int READER_LIMIT_MILLIS = 1000;

    private final @Nullable HeldLock lock;
    private final CommandSettings settings;
    private final CommandContext context;
    private final Output output;
    private final @Nullable Launcher launcher;
    private final CommandTrace trace;
    private final String mark;
    private final long startNanos = System.nanoTime();
    private @Nullable ScheduledRun job;
    private @Nullable ProcessTree tree;
    private @Nullable Terminator terminator;
    private @Nullable Thread message;
    private volatile boolean hasLease;
    private boolean hasExited;
    private boolean isStoppedByLoss;
    private boolean hasSurvivors;
    private volatile boolean lossReported;
    private volatile boolean isHoldExpired;

    /**
     * Creates a runner.
     *
     * @param lock null if the command runs without a lock
     * @param launcher null if this JVM starts the command itself
     */
    LockedCommandRunner(
            @Nullable HeldLock lock,
            CommandSettings settings,
            CommandContext context,
            @Nullable Launcher launcher,
            CommandTrace trace,
            String mark) {
        this.lock = lock;
        this.settings = settings;
        this.context = context;
        this.output = context.output();
        this.trace = trace;
        this.launcher = launcher;
        this.mark = mark;
    }

    /** Makes the runner report the outcome of a scheduled job, unless that is null. */
    LockedCommandRunner reportingTo(@Nullable ScheduledRun scheduled) {
        job = scheduled;
        return this;
    }

    int run(FlomClient client, List<String> words, int wordsBefore) throws InterruptedException {
        hasLease = client.settings().lease() != null;
        if (settings.defersKeep && !keepIfStartable(words.get(0))) {
            return settings.status(ExitCase.LOST);
        }
        ChildCommand command = ChildCommand.of(words, settings.locks, locks(), settings.underKey, mark);
        SignalForwarding signals = context.ownsProcess()
                ? SignalForwarding.begin(settings.ignoredSignals, output, launcher)
                : SignalForwarding.none();
        if (job != null) {
            signals.watchGroup();
        }
        ProcessTree started = new ProcessTree(mark, settings.termination());
        StartedCommand process;
        try {
            process = launcher == null
                    ? command.start()
                    : command.start(
                            launcher,
                            wordsBefore,
                            started,
                            settings.terminatesOnLoss() ? settings.terminationByWatcher() : null);
        } catch (IOException e) {
            report(false, ExitStatus.UNABLE_TO_EXECUTE_COMMAND);
            release(ExitStatus.UNABLE_TO_EXECUTE_COMMAND);
            printUnable(words, settings, context);
            return ExitStatus.UNABLE_TO_EXECUTE_COMMAND;
        }
        started.add(process);
        int status;
        try {
            status = supervise(process, started, signals);
        } catch (InterruptedException | RuntimeException | Error e) {
            // The lock is released when this process exits, so the command must not keep running.
            if (settings.terminatesOnLoss()) {
                started.terminate();
            }
            throw e;
        }
        JobLocks.stayForServer(client);
        signals.onTermination(new Leaving(client));
        report(launcher == null || !launcher.isUnable(), status);
        boolean isRecorded = release(status);
        // Print after the release, so that a full stderr pipe cannot keep the lock held.
        if (launcher != null && launcher.isUnable()) {
            printUnable(words, settings, context);
        } else if (job != null) {
            job.explainStatus();
        }
        return isRecorded ? status : settings.status(ExitCase.LOST);
    }

    /** Shortens the wait for a restarting server. */
    private record Leaving(FlomClient client) implements Runnable {
        @Override
        public void run() {
            JobLocks.stopStaying(client);
        }
    }

    /** Waits until the command has exited or was terminated, and returns the exit status of flom. */
    private int supervise(StartedCommand process, ProcessTree started, SignalForwarding signals)
            throws InterruptedException {
        synchronized (this) {
            tree = started;
        }
        if (lock != null) {
            started.waitForSurvivors(new SurvivorWait(lock, settings, output));
        }
        signals.forwardTo(started);
        if (lock != null) {
            lock.onLost(this);
        }
        TimeLimit limit = settings.holdMillis > 0 && settings.terminatesOnLoss() ? new TimeLimit() : null;
        int status = await(process);
        Interruption interruption = signals.interruption();
        boolean terminated = awaitTerminator();
        if (limit != null) {
            limit.interrupt();
        }
        if (!terminated && signals.hasForwarded() && !started.awaitEnd()) {
            printSurvivors();
        }
        if (terminated || hasFinishedUnprotected()) {
            isStoppedByLoss = !isHoldExpired;
            return isHoldExpired ? ExitStatus.HOLD_EXPIRED : settings.status(ExitCase.LOST);
        }
        return job == null ? status : job.statusAfter(interruption, status);
    }

    /**
     * Whether the command counts as failed although it exited before flom could terminate it. This happens if the lock
     * is lost while flom or its host is suspended, so that the command may have run without the lock.
     * {@link HeldLock#isHeld} decides whether the lock is lost; this method only decides whether that affects the exit
     * status.
     */
    private boolean hasFinishedUnprotected() {
        if (lock == null || !settings.terminatesOnLoss() || lock.isHeld()) {
            return false;
        }
        if (lock.loss() == null) {
            // A known loss is reported when the lock is released.
            output.err(lossMessage("no server has confirmed it since the command exited"));
        }
        return true;
    }

    private String lossMessage(String detail) {
        return "flom: the lock on resource '" + settings.resourceName() + "' is lost: " + detail;
    }

    /** Returns the locks in the order of their names in the command line. */
    private List<HeldLock> locks() {
        List<HeldLock> locks = new ArrayList<>();
        for (ResourceName name : settings.resourceNames) {
            for (HeldLock part : lock == null ? List.<HeldLock>of() : lock.parts()) {
                if (part.resource().equals(name)) {
                    locks.add(part);
                }
            }
        }
        return locks;
    }

    /** Requests the keep time if the program has appeared during the wait. Returns false if that has failed. */
    private boolean keepIfStartable(String program) {
        String why = "no server confirmed it";
        try {
            if (lock == null
                    || ExecFailure.isCertain(program, context.environment().get("PATH"))
                    || lock.tryKeepFor(Duration.ofMillis(settings.keepMillis))) {
                return true;
            }
        } catch (FlomException e) {
            why = String.valueOf(e.getMessage());
        }
        output.err("flom: --keep: " + EscapedText.of(why));
        return false;
    }

    /**
     * Reports the outcome of a scheduled job. The server itself records a job that was stopped for the loss of its
     * lock.
     */
    private void report(boolean hasStarted, int status) {
        if (job != null && !isStoppedByLoss) {
            job.report(hasStarted, status);
        }
    }

    static void printUnable(List<String> words, CommandSettings settings, CommandContext context) {
        Output output = context.output();
        String word = words.get(0);
        String path = context.environment().getOrDefault("PATH", "/bin:/usr/bin");
        boolean isUnnamed = settings.resourceName().text().equals(CommandSettings.DEFAULT_RESOURCE);
        String advice = isUnnamed && words.size() > 1 ? "; if this is the name of the lock, use -r " + word : "";
        output.err("flom: " + EscapedText.of(ExecFailure.reason(word, path) + advice));
        output.warning("Unable to execute command '" + word + "'");
    }

    /**
     * Waits for the command to exit. If the command must not outlive the lock, a {@link KillWatcher} runs during the
     * wait. It terminates the command if this JVM is killed.
     */
    private int await(StartedCommand process) throws InterruptedException {
        if (!settings.terminatesOnLoss() || process.await(UNWATCHED_MILLIS)) {
            return process.await();
        }
        Optional<ProcessHandle> handle = process.handle();
        KillWatcher watcher = handle.isEmpty()
                ? null
                : KillWatcher.start(
                        handle.get().pid(),
                        mark,
                        settings.terminationByWatcher(),
                        launcher == null ? 0 : launcher.guard());
        try {
            return process.await();
        } finally {
            if (watcher != null) {
                watcher.close();
            }
        }
    }

    @Override
    public synchronized void accept(LockLoss loss) {
        lossReported |= !hasExited && tree != null;
        Duration timeToStop = lock == null ? null : lock.timeToStop().orElse(null);
        if (tree != null && settings.terminatesOnLoss()) {
            Duration stated = settings.stopTime();
            tree.killWithin(timeToStop == null || stated.compareTo(timeToStop) < 0 ? stated : timeToStop);
        }
        // Only a loss of contact with flomd has a time to stop. A lease would not outlast a promise either.
        String advice = timeToStop != null && !hasLease && !trace.isServerRestarting
                ? " (with --lease, a lock can outlive its connection)"
                : "";
        terminate(lossMessage(loss.detail()) + advice + "; "
                + (settings.terminatesOnLoss() ? "terminating the command" : "the command continues without it"));
    }

    private synchronized void onHoldExpired() {
        isHoldExpired = terminate("flom: resource '" + settings.resourceName()
                + "': the --hold time has expired; terminating the command");
    }

    /**
     * Prints the reason and starts to terminate the command, unless {@code --on-lost=continue} is set. Returns false if
     * the command has already exited or is being terminated.
     */
    private synchronized boolean terminate(String why) {
        ProcessTree known = tree;
        if (hasExited || known == null || terminator != null) {
            return false;
        }
        if (settings.terminatesOnLoss()) {
            terminator = new Terminator(known);
            terminator.begin();
        }
        message = output.startErr(why);
        return true;
    }

    private static final class Terminator extends UrgentThread {
        private final ProcessTree processes;
        /** Whether some processes could not be killed. Valid after this thread has finished. */
        private volatile boolean failed;

        Terminator(ProcessTree processes) {
            super("flom-terminator");
            this.processes = processes;
        }

        @Override
        public void run() {
            failed = !processes.terminate();
        }
    }

    /**
     * A timer that terminates the command when the time of {@code --hold} expires. Interrupt this thread to cancel the
     * timer.
     */
    private final class TimeLimit extends Thread {
        TimeLimit() {
            super("flom-time-limit");
            setDaemon(true);
            start();
        }

        @Override
        public void run() {
            try {
                sleep(settings.holdMillis);
            } catch (InterruptedException theCommandHasEnded) {
                return;
            }
            onHoldExpired();
        }
    }

    /**
     * Records that the command has exited, and waits until any termination in progress has finished and its message has
     * been printed.
     *
     * @return whether flom terminated the command
     */
    private boolean awaitTerminator() throws InterruptedException {
        Terminator started;
        Thread printed;
        synchronized (this) {
            hasExited = true;
            started = terminator;
            printed = message;
        }
        if (started != null) {
            started.join();
        }
        if (printed != null) {
            printed.join(READER_LIMIT_MILLIS);
        }
        if (started != null && started.failed) {
            printSurvivors();
        }
        return started != null;
    }

    private void printSurvivors() throws InterruptedException {
        hasSurvivors = true;
        output.startErr("flom: some processes of the command cannot be killed").join(READER_LIMIT_MILLIS);
    }

    /** Releases the lock. Returns false if the release had to record the success of the command, and has failed. */
    private boolean release(int status) {
        if (lock == null) {
            return true;
        } else if (lossReported) {
            releaseLost(lock);
            return !recordsSuccess(status);
        }
        trace.step("unlock");
        try {
            if (status == 0) {
                long left = settings.keepMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
                if (settings.keepIf == KeepIf.SUCCESS && left > 0) {
                    lock.keepFor(Duration.ofMillis(left));
                }
                lock.release();
            } else {
                lock.releaseAfterFailure();
            }
            return true;
        } catch (FlomException e) {
            output.err("flom: " + EscapedText.of(String.valueOf(e.getMessage())));
            output.err("flom_client_unlock: ret_cod=" + e.code().code() + " ("
                    + e.code().text() + ")");
            return !recordsSuccess(status);
        }
    }

    /** Tells the client that the work has ended, because a server may still keep the lock. */
    private void releaseLost(HeldLock lost) {
        try {
            if (!hasSurvivors) {
                lost.releaseAfterFailure();
            }
        } catch (LockLostException reported) {
            // The loss was printed when the command was stopped.
        }
    }

    private boolean recordsSuccess(int status) {
        // A restart of the server does not turn a success into a failure. The missing keep time is only reported.
        boolean records = settings.keepIf == KeepIf.SUCCESS && !trace.isServerRestarting;
        for (ResourceName name : settings.resourceNames) {
            records |= name.isTransactional();
        }
        return records && status == 0;
    }
}
