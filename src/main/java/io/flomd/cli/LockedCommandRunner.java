package io.flomd.cli;

import io.flomd.cli.CommandSettings.KeepIf;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLoss;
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

/** Runs the command while the lock is held, then releases the lock. */
final class LockedCommandRunner implements Consumer<LockLoss> {
    /** Commands that end within this time are not worth a watcher. */
    private static final int UNWATCHED_MILLIS = 20;
    /** Maximum wait for a reader of stderr. */
    private static final int READER_LIMIT_MILLIS = 1000;

    private final @Nullable HeldLock lock;
    private final CommandSettings settings;
    private final CommandContext context;
    private final Output output;
    private final @Nullable Launcher launcher;
    private final CommandTrace trace;
    private final String mark;
    private final long startNanos = System.nanoTime();
    private @Nullable ProcessTree tree;
    private @Nullable Terminator terminator;
    private @Nullable Thread message;
    private boolean ended;
    private volatile boolean lossReported;
    private volatile boolean timeOver;

    /**
     * @param lock null if the command runs without a lock
     * @param launcher null if this process itself runs the command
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

    int run(List<String> words, int wordsBefore) throws InterruptedException {
        ChildCommand command = ChildCommand.of(words, settings.locks, locks(), settings.underKey, mark);
        SignalForwarding signals = context.ownsProcess()
                ? SignalForwarding.begin(settings.ignoredSignals, output, launcher)
                : SignalForwarding.none();
        ProcessTree started = new ProcessTree(mark, settings.termination());
        StartedCommand process;
        try {
            process = launcher == null
                    ? command.start()
                    : command.start(launcher, wordsBefore, started, settings.terminatesOnLoss());
        } catch (IOException e) {
            release(ExitStatus.UNABLE_TO_EXECUTE_COMMAND);
            printUnable(words);
            return ExitStatus.UNABLE_TO_EXECUTE_COMMAND;
        }
        started.add(process);
        int status;
        try {
            status = supervise(process, started, signals);
        } catch (InterruptedException | RuntimeException | Error e) {
            // The lock ends with this process, so the command must not outlive it.
            if (settings.terminatesOnLoss()) {
                started.terminate();
            }
            throw e;
        }
        release(status);
        // Printed without the lock, because stderr may be a full pipe.
        if (launcher != null && launcher.isUnable()) {
            printUnable(words);
        }
        return status;
    }

    /** Waits until the command has ended or is terminated, and returns the exit status of flom. */
    private int supervise(StartedCommand process, ProcessTree started, SignalForwarding signals)
            throws InterruptedException {
        synchronized (this) {
            tree = started;
        }
        signals.forwardTo(started);
        if (lock != null) {
            lock.onLost(this);
        }
        TimeLimit limit = settings.holdMillis > 0 && settings.terminatesOnLoss() ? new TimeLimit() : null;
        int status = await(process);
        boolean terminated = awaitTerminator();
        if (limit != null) {
            limit.interrupt();
        }
        if (!terminated && signals.hasForwarded() && !started.awaitEnd()) {
            printSurvivors();
        }
        int terminatedStatus = timeOver ? ExitStatus.TIME_OVER : settings.status(ExitCase.LOST);
        return terminated || hasLostLease() ? terminatedStatus : status;
    }

    /**
     * Whether the lock of a lease is lost, although the command was not terminated. After a suspension of the host, the
     * command can end before this process notices the loss.
     */
    private boolean hasLostLease() {
        return lock != null && settings.leaseMillis > 0 && settings.terminatesOnLoss() && !lock.isHeld();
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

    private void printUnable(List<String> words) {
        String word = words.get(0);
        String path = context.environment().getOrDefault("PATH", "/bin:/usr/bin");
        boolean isUnnamed = settings.resourceName().text().equals(CommandSettings.DEFAULT_RESOURCE);
        String advice = isUnnamed && words.size() > 1 ? "; if this is the name of the lock, write -r " + word : "";
        output.err("flom: " + EscapedText.of(ExecFailure.reason(word, path) + advice));
        output.warning("Unable to execute command '" + word + "'");
    }

    /**
     * Waits for the command. If this process is killed, the script or a watcher terminates the command, unless it may
     * continue without the lock.
     */
    private int await(StartedCommand process) throws InterruptedException {
        if (launcher != null || !settings.terminatesOnLoss() || process.await(UNWATCHED_MILLIS)) {
            return process.await();
        }
        Optional<ProcessHandle> handle = process.handle();
        KillWatcher watcher =
                handle.isEmpty() ? null : KillWatcher.start(handle.get().pid(), mark, settings.termination());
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
        lossReported |= !ended && tree != null;
        terminate("flom: the lock on resource '" + settings.resourceName() + "' is lost: " + loss.detail() + "; "
                + (settings.terminatesOnLoss() ? "terminating the command" : "the command goes on without it"));
    }

    private synchronized void onTimeOver() {
        timeOver = terminate("flom: resource '" + settings.resourceName()
                + "': the time of --hold is over; terminating the command");
    }

    /** Terminates the command, unless it may go on; returns false if it has ended, or is terminated already. */
    private synchronized boolean terminate(String why) {
        ProcessTree known = tree;
        if (ended || known == null || terminator != null) {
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
        /** Whether some processes could not be killed; valid after this thread has ended. */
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

    /** Terminates the command when its maximum run time is over, unless it is interrupted before. */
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
            onTimeOver();
        }
    }

    /**
     * Waits for the command's termination and message, if there are any.
     *
     * @return whether the command was terminated by flom
     */
    private boolean awaitTerminator() throws InterruptedException {
        Terminator started;
        Thread printed;
        synchronized (this) {
            ended = true;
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
        output.startErr("flom: some processes of the command cannot be killed").join(READER_LIMIT_MILLIS);
    }

    private void release(int status) {
        if (lock == null || lossReported) {
            return;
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
        } catch (FlomException e) {
            output.err("flom: " + EscapedText.of(String.valueOf(e.getMessage())));
            output.err("flom_client_unlock: ret_cod=" + e.code().code() + " ("
                    + e.code().text() + ")");
        }
    }
}
