package io.flomd.journal;

import java.util.List;

/**
 * The waits and holds of one resource that have ended. Times are in microseconds since the epoch.
 *
 * @param spans sorted by end time, latest first
 * @param completeSinceMicros no span that ended after this time is missing
 * @param longCompleteSinceMicros no span of a second or longer that ended after this time is missing. Such spans are
 *     stored separately
 * @param beginMicros time at which this process began to record
 */
public record Timeline(List<Span> spans, long completeSinceMicros, long longCompleteSinceMicros, long beginMicros) {
    public Timeline {
        spans = List.copyOf(spans);
    }
}
