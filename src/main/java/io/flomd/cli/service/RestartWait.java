package io.flomd.cli.service;

import io.flomd.cli.terminal.Output;
import io.flomd.restart.Place;
import io.flomd.restart.RestartNotes;
import io.flomd.text.TimeWithUnit;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Holds the start of a temporary server back while a restarting server claims its place. Not thread-safe. */
final class RestartWait {
    private final RestartNotes notes;
    private final List<Place> places;
    private final Output output;
    /** When each note ends at the latest. The time is monotonic, so setting the clock back prolongs no wait. */
    private final Map<Path, Long> endNanos = new HashMap<>();

    RestartWait(RestartNotes notes, List<Place> places, Output output) {
        this.notes = notes;
        this.places = places;
        this.output = output;
    }

    /** Returns whether a server is expected back, and tells the user the first time. */
    boolean isServerExpected(long nowNanos) {
        boolean isExpected = false;
        for (RestartNotes.Note note : notes.find(places)) {
            if (endNanos.isEmpty()) {
                output.err("flom: the server on this host is restarting, so no temporary one is started for "
                        + TimeWithUnit.of((note.leftMillis() + 999) / 1000 * 1000) + "; if it will not return, delete "
                        + note.file());
            }
            long end = endNanos.computeIfAbsent(
                    note.file(), file -> nowNanos + TimeUnit.MILLISECONDS.toNanos(note.leftMillis()));
            isExpected |= end - nowNanos > 0;
        }
        return isExpected;
    }
}
