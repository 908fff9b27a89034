package io.flomd.raft;

import io.flomd.cluster.ReplicatedStateMachine;
import io.flomd.engine.EngineClock;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A state machine that records the entries as text. It ignores duplicates, because callers may repeat a proposal whose
 * result is unknown.
 */
public class RecordingStateMachine implements ReplicatedStateMachine {
    final List<String> messages = new CopyOnWriteArrayList<>();
    final List<String> leaderships = new CopyOnWriteArrayList<>();
    private final Map<String, String> removals;
    private final Set<String> entries = new LinkedHashSet<>();
    private long lastIndex = -1;
    int restored;
    /** How far this node's clock is ahead, in microseconds. */
    volatile long clockErrorMicros;
    /** Runs when this node becomes the leader. */
    volatile Runnable onLeading = () -> {};
    /** Runs before this node applies an entry. */
    volatile Runnable beforeEntry = () -> {};

    /** The most recent clock time that the other members have confirmed, in microseconds; 0 if there is none. */
    volatile long confirmedMicros;

    /** Whether {@link #setRemoval} takes effect. */
    volatile BooleanSupplier mayBar = () -> true;

    /** The sign of life that this state machine gives, if any. */
    volatile Supplier<Pulse> pulses = () -> null;

    final AtomicInteger attemptsToBar = new AtomicInteger();

    public RecordingStateMachine() {
        this(new ConcurrentHashMap<>());
    }

    /**
     * @param removals the reason for the removal of each member; all nodes of a cluster share this map, because the
     *     real state machine replicates it
     */
    RecordingStateMachine(Map<String, String> removals) {
        this.removals = removals;
    }

    @Override
    public synchronized void apply(long term, long index, byte[] entry) {
        beforeEntry.run();
        if (index <= lastIndex) {
            throw new IllegalStateException(index + " after " + lastIndex);
        }
        lastIndex = index;
        entries.add(new String(entry, StandardCharsets.UTF_8));
    }

    @Override
    public synchronized void restore(long index, Iterator<byte[]> segments) {
        restored++;
        lastIndex = index;
        entries.clear();
        segments.forEachRemaining(segment -> entries.add(new String(segment, StandardCharsets.UTF_8)));
    }

    @Override
    public synchronized Iterator<byte[]> segments() {
        return List.copyOf(entries).stream()
                .map(entry -> entry.getBytes(StandardCharsets.UTF_8))
                .iterator();
    }

    @Override
    public int level() {
        return 2;
    }

    @Override
    public String removal(String node) {
        return removals.getOrDefault(node, "");
    }

    @Override
    public void setRemoval(String node, String why) {
        attemptsToBar.incrementAndGet();
        if (mayBar.getAsBoolean()) {
            removals.put(node, why);
        }
    }

    @Override
    public long nowMicros() {
        return EngineClock.WALL.nowMicros() + clockErrorMicros;
    }

    @Override
    public void confirmTime(long micros) {
        confirmedMicros = micros;
    }

    @Override
    public void onLeader(boolean leads, long term) {
        leaderships.add(leads + " " + term);
        if (leads) {
            onLeading.run();
        }
    }

    @Override
    public void onMessage(byte[] message) {
        messages.add(new String(message, StandardCharsets.UTF_8));
    }

    @Override
    public Pulse pulse() {
        return pulses.get();
    }

    synchronized List<String> entries() {
        return List.copyOf(entries);
    }
}
