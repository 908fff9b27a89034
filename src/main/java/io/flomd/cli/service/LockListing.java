package io.flomd.cli.service;

import io.flomd.json.JsonObject;
import io.flomd.json.JsonStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The service's answer to {@code GET /locks}. It may be very long, so only its first entries are retained. */
public final class LockListing {
    /** The maximum number of holders that are retained. The same limit applies separately to all other entries. */
    public static final int MAX_ENTRIES = 1000;

    public enum State {
        HELD,
        /** The holder has exited, but {@code --keep} still blocks the lock for others. */
        KEPT,
        /** The holder has lost the lock, which blocks others until the holder has stopped. */
        STOPPING,
        WAITING,
        /** The resource exists, but has neither holders nor waiters. */
        UNUSED
    }

    /**
     * A holder, a waiter or an unused resource. Missing values are empty strings.
     *
     * @param client the client's process description, or else its address
     * @param time how long the lock has been held or awaited; for a lock in the state {@link State#KEPT} or
     *     {@link State#STOPPING}, how much longer it stays blocked
     */
    public record Entry(
            String resource,
            State state,
            String client,
            Duration time,
            String reason,
            String mode,
            long quantity,
            String element,
            String token,
            boolean isChild) {
        public boolean isHolder() {
            return state == State.HELD || state == State.KEPT || state == State.STOPPING;
        }
    }

    private final List<Entry> entries = new ArrayList<>();
    private int holders;
    private long omitted;
    private String at = "";
    private Duration staleness = Duration.ZERO;

    /** Creates an empty listing. */
    LockListing() {}

    public static LockListing read(InputStream body) throws IOException {
        LockListing listing = new LockListing();
        JsonStream json = new JsonStream(new InputStreamReader(body, StandardCharsets.UTF_8));
        json.beginObject();
        while (json.hasNext()) {
            switch (json.readName()) {
                // The service sends its current time before the resources, so durations can be computed while
                // streaming.
                case "at" -> listing.at = json.readText();
                case "cutOffMillis" -> listing.staleness = Duration.ofMillis(json.readNumber());
                case "resources" -> listing.readResources(json);
                case "awaitingCreation" -> listing.readClaims(json, false);
                default -> json.skipValue();
            }
        }
        return listing;
    }

    private void readResources(JsonStream json) throws IOException {
        json.beginArray();
        while (json.hasNext()) {
            long before = entries.size() + omitted;
            String name = "";
            json.beginObject();
            while (json.hasNext()) {
                switch (json.readName()) {
                    case "name" -> name = json.readText();
                    case "holders" -> readClaims(json, true);
                    case "waiters" -> readClaims(json, false);
                    default -> json.skipValue();
                }
            }
            if (entries.size() + omitted == before) {
                add(new Entry(name, State.UNUSED, "", Duration.ZERO, "", "", 0, "", "", false));
            }
        }
    }

    private void readClaims(JsonStream json, boolean areHolders) throws IOException {
        json.beginArray();
        while (json.hasNext()) {
            JsonObject claim = json.readObject();
            boolean isStopping = !claim.text("stoppingUntil").isEmpty();
            String until = claim.text(isStopping ? "stoppingUntil" : "keptUntil");
            boolean waits = !areHolders || claim.text("state").equals("waiting");
            String requested = claim.text("requested");
            State withoutClient = isStopping ? State.STOPPING : State.KEPT;
            State state = waits ? State.WAITING : until.isEmpty() ? State.HELD : withoutClient;
            String process = claim.text("process");
            add(new Entry(
                    requested.isEmpty() ? claim.text("name") : requested,
                    state,
                    process.isEmpty() ? claim.text("peerAddress") : process,
                    state == withoutClient ? between(at, until) : between(claim.text("since"), at),
                    claim.text("reason"),
                    claim.text("mode"),
                    claim.number("quantity"),
                    claim.text("element"),
                    claim.text("token"),
                    !requested.isEmpty()));
        }
    }

    private static Duration between(String start, String end) throws IOException {
        try {
            Duration time = Duration.between(Instant.parse(start), Instant.parse(end));
            // The difference is negative if the server's clock was set back.
            return time.isNegative() ? Duration.ZERO : time;
        } catch (DateTimeException e) {
            throw new IOException("it contains an invalid time", e);
        }
    }

    /**
     * Adds the entry unless the limit is reached. Holders have a limit of their own, so that a long queue of waiters
     * cannot push the holders of other locks out of the listing.
     */
    private void add(Entry entry) {
        if ((entry.isHolder() ? holders : entries.size() - holders) < MAX_ENTRIES) {
            entries.add(entry);
            holders += entry.isHolder() ? 1 : 0;
        } else {
            omitted++;
        }
    }

    public List<Entry> entries() {
        return entries;
    }

    /** Returns the number of entries that were dropped because of {@link #MAX_ENTRIES}. */
    public long omitted() {
        return omitted;
    }

    /** Returns the time for which the node has been cut off from its cluster; zero if it is connected. */
    public Duration staleness() {
        return staleness;
    }
}
