package io.flomd.simulation;

import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * An event queue in virtual time. Events run in the order of their deadlines, and in scheduling order if their
 * deadlines are equal.
 */
final class Scheduler {
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::deadlineMicros).thenComparingLong(Event::id));
    private long nowMicros;
    private long nextId;

    private record Event(long deadlineMicros, long id, Runnable action) {}

    /** Microseconds since the simulation began. */
    long nowMicros() {
        return nowMicros;
    }

    void after(long delayMicros, Runnable action) {
        events.add(new Event(nowMicros + delayMicros, nextId++, action));
    }

    /** Runs the next event. Returns false if there is none. */
    boolean runNext() {
        Event event = events.poll();
        if (event == null) {
            return false;
        }
        nowMicros = event.deadlineMicros();
        event.action().run();
        return true;
    }
}
