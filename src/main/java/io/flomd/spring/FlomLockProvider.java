package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.JobLocks;
import io.flomd.client.LockLostException;
import io.flomd.client.LockRequest;
import io.flomd.client.LossInterrupt;
import io.flomd.resource.TextName;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * A ShedLock provider that is backed by flomd. The starter auto-configures one if ShedLock is on the class path.
 *
 * <p>A job named {@code report} locks the resource {@code /shedlock/report}. If a process dies, its locks are released
 * when its lease expires, even if {@code lockAtMostFor} is longer. A job that loses its lock before
 * {@code lockAtMostFor} is therefore interrupted, if ShedLock runs it. A thread that calls {@link #lock} itself is not
 * interrupted, because it may have passed the lock on and begun other work. Thread-safe.
 */
public final class FlomLockProvider implements ExtensibleLockProvider {
    private static final String PARENT = "shedlock";

    private final ObservedClient client;
    private final JobEnd atMost;

    /**
     * Creates a provider whose locks expire after {@code lockAtMostFor}.
     *
     * @param client a client with a {@linkplain io.flomd.client.ClientSettings.Builder#lease lease}
     */
    public FlomLockProvider(FlomClient client) {
        this(client, JobEnd.CONFIGURED);
    }

    /**
     * Creates a provider.
     *
     * @param client a client with a {@linkplain io.flomd.client.ClientSettings.Builder#lease lease}
     * @param atMost whether {@code lockAtMostFor} applies
     */
    public FlomLockProvider(FlomClient client, JobEnd atMost) {
        this(new ObservedClient(client), atMost);
    }

    FlomLockProvider(ObservedClient client, JobEnd atMost) {
        this.client = client;
        this.atMost = atMost;
    }

    /**
     * Acquires the lock if it is free.
     *
     * @throws io.flomd.client.FlomException if no server answers
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        LockRequest request = LockRequest.of(TextName.path(List.of(PARENT, configuration.getName())))
                .notWaiting();
        if (atMost == JobEnd.CONFIGURED) {
            request = JobLocks.holdExactly(request, atLeastOneMilli(configuration.getLockAtMostFor()));
        }
        if (configuration.getLockAtLeastFor().toMillis() > 0) {
            request = request.keepFor(configuration.getLockAtLeastFor());
        }
        boolean interrupts = isCalledByTaskExecutor();
        return client.tryAcquireUninterruptibly(request).map(lock -> {
            LossInterrupt interrupt = new LossInterrupt(lock.held(), false);
            if (interrupts) {
                interrupt.start();
            }
            return new JobLock(configuration, lock, interrupt, atMost);
        });
    }

    /**
     * Whether the caller is a {@link LockingTaskExecutor}, which runs the job and unlocks on the calling thread.
     * ShedLock does not tell a provider that. Providers and proxies that wrap this one are skipped.
     */
    private static boolean isCalledByTaskExecutor() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.map(StackWalker.StackFrame::getDeclaringClass)
                        .filter(type -> !LockProvider.class.isAssignableFrom(type)
                                && !type.getName().startsWith("org.springframework."))
                        .limit(1)
                        .anyMatch(LockingTaskExecutor.class::isAssignableFrom));
    }

    /** ShedLock allows a time of zero, which flomd does not. */
    private static Duration atLeastOneMilli(Duration time) {
        return time.toMillis() < 1 ? Duration.ofMillis(1) : time;
    }

    /** The lock of one run of a ShedLock job. */
    private static final class JobLock extends AbstractSimpleLock {
        private final ObservedLock lock;
        private final LossInterrupt interrupt;
        private final JobEnd atMost;

        JobLock(LockConfiguration configuration, ObservedLock lock, LossInterrupt interrupt, JobEnd atMost) {
            super(configuration);
            this.lock = lock;
            this.interrupt = interrupt;
            this.atMost = atMost;
        }

        /** Releases the lock without reporting a loss, because an exception here would hide the job's own exception. */
        @Override
        protected void doUnlock() {
            interrupt.stop();
            lock.releaseQuietly();
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration next) {
            Optional<SimpleLock> extended = tryExtend(next);
            if (extended.isEmpty()) {
                // ShedLock never unlocks a lock whose extension has failed.
                interrupt.finish();
            }
            return extended;
        }

        private Optional<SimpleLock> tryExtend(LockConfiguration next) {
            HeldLock held = lock.held();
            if (!held.isHeld()) {
                return Optional.empty();
            }
            try {
                if (!isConfirmed(held, next)) {
                    if (!held.isHeld()) {
                        return Optional.empty();
                    }
                    // After an empty result, ShedLock would never unlock the lock, which is still held.
                    throw new FlomException(
                            ReturnCode.NETWORK_TIMEOUT,
                            "resource '" + held.resource() + "': no server confirmed the extension");
                }
            } catch (LockLostException e) {
                return Optional.empty();
            }
            return Optional.of(new JobLock(next, lock, interrupt, atMost));
        }

        private boolean isConfirmed(HeldLock held, LockConfiguration next) {
            Duration atLeast = next.getLockAtLeastFor();
            if (atMost != JobEnd.CONFIGURED) {
                return held.tryKeepFor(atLeastOneMilli(atLeast));
            }
            return held.tryExtend(atLeastOneMilli(next.getLockAtMostFor()))
                    && (atLeast.toMillis() == 0 || held.tryKeepFor(atLeast));
        }
    }
}
