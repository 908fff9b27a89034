package io.flomd.journal;

import io.flomd.resource.ResourceName;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/** Keeps the recent events of each resource. All paths of a tree share one history. Not thread-safe. */
final class ResourceHistories {
    static final int MAX_PER_RESOURCE = 200;

    private final RecentByName<JournalEvent> events;

    /**
     * @param max maximum number of events of all resources together
     * @param beginMicros time at which recording starts, in microseconds since the epoch
     */
    ResourceHistories(int max, long beginMicros) {
        events = new RecentByName<>(
                max,
                MAX_PER_RESOURCE,
                EventSlot::new,
                event -> Objects.requireNonNull(event.resource()).resource(),
                JournalEvent::atMicros,
                beginMicros,
                () -> {},
                () -> {});
    }

    /** Records that events up to this time may be missing. */
    void markMissing(long untilMicros) {
        events.markMissing(untilMicros);
    }

    /** Adds an event, which must have a resource. */
    void add(JournalEvent event) {
        events.add(event);
    }

    History of(ResourceName name, long sinceMicros) {
        List<JournalEvent> found = new ArrayList<>();
        long completeSince = Math.max(events.completeSinceMicros(), sinceMicros);
        RecentByName.Entry<JournalEvent> entry = events.get(name.resource());
        if (entry != null) {
            Deque<JournalEvent> items = entry.items();
            for (Iterator<JournalEvent> newestFirst = items.descendingIterator(); newestFirst.hasNext(); ) {
                JournalEvent event = newestFirst.next();
                if (event.atMicros() >= sinceMicros) {
                    found.add(event);
                }
            }
            if (items.size() == MAX_PER_RESOURCE) {
                completeSince = Math.max(completeSince, items.getFirst().atMicros());
            }
        }
        return new History(found, completeSince);
    }
}
