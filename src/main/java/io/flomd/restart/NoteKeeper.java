package io.flomd.restart;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Keeps the notes of one server for as long as a client may rely on its promise: from its stop until its clients have
 * returned to the next process. A crash in between therefore leaves the notes in place. Thread-safe.
 */
public final class NoteKeeper {
    /**
     * How long the notes stay after the last client has returned. A client gives its promise up only with a later
     * heartbeat, and sends three of them in this time.
     */
    static final Duration SETTLING = Duration.ofSeconds(30);

    private final RestartNotes notes;
    private final List<Place> places;
    private final Duration grace;

    private State state = State.UNKNOWN;
    /** When the notes that this process has left end, or since when no client is absent, depending on the state. */
    private long markNanos;

    private enum State {
        /** The stored promises have not been seen yet. */
        UNKNOWN,
        PROMISED,
        SETTLING,
        DONE
    }

    /** @param grace zero if the server promises nothing */
    public NoteKeeper(RestartNotes notes, List<Place> places, Duration grace) {
        this.notes = notes;
        this.places = places;
        this.grace = grace;
    }

    /**
     * Reports the promises of a server that is ready.
     *
     * @param promised how much longer the jobs of absent clients may run; zero if all have returned
     */
    public synchronized void onPromises(Duration promised, long nowNanos) throws IOException {
        if (state == State.DONE) {
            return;
        } else if (!promised.isZero()) {
            if (state != State.PROMISED || markNanos - nowNanos < promised.toNanos()) {
                Duration time = promised.compareTo(grace) > 0 ? promised : grace;
                state = State.PROMISED;
                markNanos = nowNanos + time.toNanos();
                notes.leave(places, time);
            }
        } else if (state != State.SETTLING) {
            state = State.SETTLING;
            markNanos = nowNanos;
        } else if (nowNanos - markNanos >= SETTLING.toNanos()) {
            onExit();
        }
    }

    /** Whether {@link #onPromises} has nothing left to do. */
    public synchronized boolean isDone() {
        return state == State.DONE;
    }

    /** Claims the places for the grace time, counted from now, because the server is about to make promises. */
    public synchronized void onRestart() throws IOException {
        state = State.DONE;
        if (!grace.isZero()) {
            notes.leave(places, grace);
        }
    }

    /** Removes the notes, unless the server is restarting or a client may still be absent. */
    public synchronized void onExit() {
        if (state == State.SETTLING) {
            notes.remove(places);
        }
        state = State.DONE;
    }
}
