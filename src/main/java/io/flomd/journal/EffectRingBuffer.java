package io.flomd.journal;

import io.flomd.engine.EngineObserver;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Passes applied commands from the engine to the {@link Journal}. One thread writes, under the engine's lock, and one
 * thread at a time reads. Writes never block: a slow reader loses the oldest commands.
 */
public final class EffectRingBuffer implements EngineObserver {
    /**
     * Number of slots; must be a power of 2. At 300,000 commands per second, the reader has 50 ms to react after it is
     * woken.
     */
    static final int CAPACITY = 16_384;

    /**
     * Number of commands after which the reader is woken; a power of 2. Each garbage collection copies those that are
     * unread.
     */
    private static final int WAKE_INTERVAL = 256;

    private final AtomicReferenceArray<@Nullable Applied> slots = new AtomicReferenceArray<>(CAPACITY);
    private final AtomicLong written = new AtomicLong();
    private volatile @Nullable Thread reader;
    private long read;

    /**
     * @param command the applied command. Null marks a gap: some commands were missed, so anything in the lock table
     *     may have changed
     */
    record Applied(long number, @Nullable LockCommand command, List<LockEffect> effects) {}

    @Override
    public void onApplied(LockCommand command, List<LockEffect> effects) {
        if (effects.isEmpty()
                && !(command instanceof LockCommand.OpenSession || command instanceof LockCommand.Identify)) {
            return;
        }
        write(command, effects);
    }

    /**
     * Writes a gap marker to the buffer when this node joins or rejoins its cluster, because the lock table may have
     * been replaced at that point.
     */
    @Override
    public void onNode(int node) {
        write(null, List.of());
    }

    private void write(@Nullable LockCommand command, List<LockEffect> effects) {
        long number = written.getPlain();
        slots.setRelease(index(number), new Applied(number, command, effects));
        written.setRelease(number + 1);
        if ((number & (WAKE_INTERVAL - 1)) == 0) {
            LockSupport.unpark(reader);
        }
    }

    /** Waits until the buffer is filling up or the timeout expires. Only one thread may call it. */
    void await(Duration timeout) {
        reader = Thread.currentThread();
        LockSupport.parkNanos(this, timeout.toNanos());
    }

    /** Returns the next command; null if there is none. */
    @Nullable
    Applied next() {
        int index = index(read);
        Applied applied = slots.getAcquire(index);
        if (applied == null || applied.number != read) {
            return null;
        }
        // Clear the slot, so that the command can be garbage-collected before the slot is reused.
        slots.compareAndSet(index, applied, null);
        read++;
        return applied;
    }

    /** Skips the commands that were overwritten before they were read, and returns how many were skipped. */
    long skipLost() {
        long end = written.getAcquire();
        long lost = end - read > CAPACITY ? end - CAPACITY / 2 - read : 0;
        read += lost;
        return lost;
    }

    private static int index(long number) {
        return (int) number & (CAPACITY - 1);
    }
}
