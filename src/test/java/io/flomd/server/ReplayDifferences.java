package io.flomd.server;

import io.flomd.testing.Transcript;
import io.flomd.testing.Transcript.Direction;
import io.flomd.testing.Transcript.Event;
import java.util.ArrayList;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;

/**
 * Lists the cases in which flomd deliberately answers differently from the recordings of the original FLoM server. See
 * src/docs/differences.md.
 */
final class ReplayDifferences {
    private static final String SESSION = "<session peerid=\"" + TestServer.PEER_ID + "\"/>";

    /**
     * The answers that flomd sends instead of the recorded ones. The outer key is the name of the recording, and the
     * inner key is the zero-based index of the original server's message. Each answer has the form
     * {@code connection:step/rc} or {@code connection:FIN}.
     */
    private static final Map<String, Map<Integer, List<String>>> INSTEAD = Map.ofEntries(
            // flomd refuses a request that would have to wait for a lock that the same connection holds.
            Map.entry("relock_same_connection_EX", Map.of(2, List.of("1:16/4"))),
            // When a connection closes, flomd releases all its locks, even if the connection acquired the same lock
            // twice in the same mode.
            Map.entry("relock_PR_disconnect_leak_BUG", Map.of(3, List.of("1:FIN", "2:24/0"))),
            // flomd tracks each of a connection's locks by its resource name, so it knows that `two` is still held and
            // `one` is free.
            Map.entry("second_resource_same_connection_BUG", Map.of(2, List.of("2:16/4"), 3, List.of("3:16/0"))),
            // If the total of a numeric resource does not fit into 32 bits, flomd rejects the name as invalid.
            Map.entry("numeric_overflow", Map.of(0, List.of("1:16/-14"), 1, List.of("2:16/-14"))),
            // If a client requests a negative quantity, flomd closes the connection and leaves the numeric resource
            // unchanged.
            Map.entry(
                    "numeric_negative_quantity_BUG",
                    Map.of(0, List.of("1:FIN"), 1, List.of("2:16/0"), 2, List.of("3:16/4"))),
            // When a connection closes, flomd releases its locks on hierarchical paths, no matter which path was locked
            // first in the tree.
            Map.entry("hier_crash_leak_BUG", Map.of(3, List.of("3:16/0"))),
            // An unlock releases only the path that it names.
            Map.entry("hier_unlock_descendant_releases_ancestor_BUG", Map.of(2, List.of())),
            // When flomd refuses a request that is already waiting, it uses protocol step 32, because the original
            // client accepts no other step at that point.
            Map.entry("create_no_numeric_impossible_BUG", Map.of(2, List.of("1:32/6"))),
            // If a timestamp format is too coarse, flomd sends an error before it closes the connection. The original
            // server only closes the connection.
            Map.entry("timestamp_invalid_format", Map.of(0, List.of("1:16/-14", "1:FIN"))),
            // A message that is not XML causes an orderly close of its connection.
            Map.entry("trailing_nul", Map.of(1, List.of("1:FIN"))));

    /**
     * Recordings in which two connections sent a message at the same moment, and the server handled the messages in the
     * opposite order from the recorded one. Each value lists two connections: the one that was recorded first, and the
     * one that the server handled first.
     */
    private static final Map<String, List<String>> REALLY_FIRST = Map.of(
            "hier_unlock_ancestor_noop", List.of("1", "2"),
            "timestamp_seconds_unique", List.of("4", "3"));

    private static final long SAME_MOMENT_MILLIS = 5;

    private ReplayDifferences() {}

    /** Returns the recorded events, with flomd's answers substituted where they differ. */
    static List<Event> expected(Transcript transcript) {
        Map<Integer, List<String>> instead = INSTEAD.getOrDefault(transcript.name(), Map.of());
        List<Event> events = new ArrayList<>();
        int sent = 0;
        for (Event event : transcript.events()) {
            if (event.direction() != Direction.SERVER_TO_CLIENT) {
                events.add(event);
                continue;
            }
            List<String> ours = instead.get(sent++);
            if (ours == null) {
                events.add(event);
            } else {
                ours.forEach(text -> events.add(event(text, event.timeMillis())));
            }
        }
        return inCertainOrder(transcript.name(), events);
    }

    /**
     * Corrects the order of events that were recorded at the same moment, so that each answer comes after its request.
     */
    private static List<Event> inCertainOrder(String name, List<Event> recorded) {
        List<Event> left = new LinkedList<>(recorded);
        List<Event> ordered = new ArrayList<>();
        while (!left.isEmpty()) {
            Event next = left.remove(0);
            List<String> swapped = REALLY_FIRST.getOrDefault(name, List.of("", ""));
            Event first = left.isEmpty() ? next : left.get(0);
            if (next.connection().equals(swapped.get(0))
                    && first.connection().equals(swapped.get(1))
                    && first.direction() == Direction.CLIENT_TO_SERVER
                    && isSameMoment(next, first)) {
                left.set(0, next);
                next = first;
            }
            ordered.add(next);
            if (next.direction() == Direction.CLIENT_TO_SERVER) {
                takeAnswer(next, left, ordered);
            }
        }
        return ordered;
    }

    private static void takeAnswer(Event request, List<Event> left, List<Event> ordered) {
        for (Event event : left) {
            if (event.connection().equals(request.connection())) {
                if (event.direction() == Direction.SERVER_TO_CLIENT && isSameMoment(request, event)) {
                    left.remove(event);
                    ordered.add(event);
                }
                return;
            }
        }
    }

    private static boolean isSameMoment(Event one, Event other) {
        return Math.abs(one.timeMillis() - other.timeMillis()) <= SAME_MOMENT_MILLIS;
    }

    private static Event event(String text, long timeMillis) {
        String connection = text.substring(0, text.indexOf(':'));
        String what = text.substring(text.indexOf(':') + 1);
        if (what.equals("FIN")) {
            return new Event(connection, Direction.SERVER_TO_CLIENT, timeMillis, "", what);
        }
        String step = what.substring(0, what.indexOf('/'));
        String message = TestClient.HEADER + "<msg level=\"3\" verb=\"1\" step=\"" + step + "\">"
                + (step.equals("16") ? SESSION : "") + "<answer rc=\"" + what.substring(what.indexOf('/') + 1)
                + "\"/></msg>";
        return new Event(connection, Direction.SERVER_TO_CLIENT, timeMillis, message, "");
    }
}
