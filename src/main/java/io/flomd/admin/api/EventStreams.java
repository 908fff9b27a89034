package io.flomd.admin.api;

import io.flomd.journal.Journal;
import io.flomd.journal.JournalEvent;
import io.flomd.journal.LockStats;
import io.flomd.resource.ResourceName;
import io.flomd.web.ApiParameter;
import io.flomd.web.ApiProblem;
import io.flomd.web.ApiRoute;
import io.flomd.web.ConcurrencyLimit;
import io.flomd.web.HttpEvent;
import io.flomd.web.ProblemType;
import io.flomd.web.ServerSentEvents;
import io.flomd.web.credential.Role;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * Streams the journal's events to clients as server-sent events. Each stream polls the journal from its own position,
 * so a slow client delays no other client. A client that stops reading loses its stream.
 */
final class EventStreams {
    /** Interval at which a stream reads the journal. */
    static final Duration PERIOD = Duration.ofMillis(50);
    /**
     * Maximum number of events that a stream sends per period. If there are more, the stream skips the excess and tells
     * the client how many it skipped.
     */
    static final int MAX_PER_PERIOD = 100;
    /** Number of past events that a new client receives, so that its screen does not start empty. */
    static final int BACKLOG = 50;
    /** Time after which a stream ends if its client reads nothing. */
    static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    /** Makes clients reconnect one second after they have lost their stream. */
    private static final String BEGIN = "retry: 1000\n\n";

    private static final ApiParameter<Long> LAST = ApiParameter.digits(
            "Last-Event-ID",
            "The last event that the client has received; the stream continues after it",
            "the id of an event");

    private final Journal journal;
    private final Consumer<HttpEvent> listener;
    private final LongSupplier nanoTime;
    private final ConcurrencyLimit streams;

    EventStreams(Journal journal, Consumer<HttpEvent> listener, int max, LongSupplier nanoTime) {
        this.journal = journal;
        this.listener = listener;
        this.streams = new ConcurrencyLimit(max, () -> {
            listener.accept(HttpEvent.TOO_MANY_STREAMS);
            return ApiProblem.of(
                    ProblemType.TOO_MANY_STREAMS,
                    "flom.admin.max-event-streams = " + max + ": too many event streams are open; try again");
        });
        this.nanoTime = nanoTime;
    }

    ApiRoute route(Scheduler worker) {
        return ApiRoute.get("/events", "streamEvents", "Resource events, and statistics every second")
                .problems(ProblemType.TOO_MANY_STREAMS)
                .role(Role.READER)
                .takes(ResourceFilter.TYPE, ResourceFilter.PREFIX, ResourceFilter.ONLY)
                .header(LAST)
                .streams(ApiModel.Event.class, request -> {
                    Predicate<JournalEvent> wanted = wanted(
                            request.find(ResourceFilter.TYPE).orElse(null),
                            request.find(ResourceFilter.PREFIX).orElse(null),
                            request.find(ResourceFilter.ONLY).orElse(null));
                    return open(wanted, request.find(LAST).orElse(null), worker);
                });
    }

    /**
     * Returns a stream that continues until its client disconnects or stops reading. If too many streams are open, the
     * stream fails with an {@link ApiProblem}.
     *
     * @param after id of the last event that the client has received; null for a new client
     */
    Flux<String> open(Predicate<JournalEvent> wanted, @Nullable Long after, Scheduler worker) {
        return streams.limit(Flux.defer(() -> begin(wanted, after, worker)));
    }

    private Flux<String> begin(Predicate<JournalEvent> wanted, @Nullable Long after, Scheduler worker) {
        listener.accept(HttpEvent.STREAM_OPENED);
        Position position = new Position(wanted, after);
        Flux<String> events = Flux.interval(Duration.ZERO, PERIOD, worker)
                .onBackpressureDrop()
                .concatMap(tick -> Flux.fromIterable(position.advance()), 1);
        // Send something immediately, so that the client sees that the stream has started.
        return Flux.concat(Flux.just(BEGIN), events)
                .takeUntil(text -> position.done)
                .doFinally(end -> listener.accept(HttpEvent.STREAM_CLOSED));
    }

    private final class Position {
        private final Predicate<JournalEvent> wanted;
        private long next;
        /** Whether the client's last event id comes from another node or an earlier process. */
        private boolean isFromOtherJournal;

        private long statsMicros;
        private long readNanos = nanoTime.getAsLong();
        private boolean done;

        Position(Predicate<JournalEvent> wanted, @Nullable Long after) {
            this.wanted = wanted;
            long begin = journal.firstEventId();
            long end = journal.nextEventId();
            if (after != null && after >= begin - 1 && after < end) {
                next = after + 1;
            } else {
                isFromOtherJournal = after != null;
                next = Math.max(begin, end - BACKLOG);
            }
        }

        /** Returns the new events as one text, or an empty list. */
        List<String> advance() {
            long now = nanoTime.getAsLong();
            if (now - readNanos > READ_TIMEOUT.toNanos()) {
                done = true;
                listener.accept(HttpEvent.SLOW_READER);
                return List.of(": too slow\n\n");
            }
            readNanos = now;
            StringBuilder text = new StringBuilder();
            events(text);
            stats(text);
            return text.isEmpty() ? List.of() : List.of(text.toString());
        }

        private void events(StringBuilder text) {
            long end = journal.nextEventId();
            if (isFromOtherJournal) {
                isFromOtherJournal = false;
                gap(text, new ApiModel.Gap(next - journal.firstEventId(), true));
            }
            long missed = 0;
            int shown = 0;
            for (JournalEvent event : journal.eventsFrom(next, Integer.MAX_VALUE)) {
                if (event.id() > next) {
                    missed += event.id() - next;
                }
                next = event.id() + 1;
                if (wanted.test(event)) {
                    if (shown < MAX_PER_PERIOD) {
                        shown++;
                        ApiModel.Event written = ModelWriter.event(event);
                        text.append(ServerSentEvents.format(written.kind(), written.id(), written));
                    } else {
                        missed++;
                    }
                }
            }
            if (next < end) {
                missed += end - next;
                next = end;
            }
            if (missed > 0) {
                gap(text, new ApiModel.Gap(missed, null));
            }
        }

        /**
         * Writes an event that tells the client that events were skipped. This gap event carries the id of the last
         * skipped event, so that a client that reconnects is not told about the same gap again.
         */
        private void gap(StringBuilder text, ApiModel.Gap gap) {
            text.append(ServerSentEvents.format("gap", Long.toString(next - 1), gap));
        }

        private void stats(StringBuilder text) {
            LockStats latest = journal.latestStats();
            if (latest != null && latest.atMicros() != statsMicros) {
                statsMicros = latest.atMicros();
                text.append(ServerSentEvents.format("stats", null, ModelWriter.stats(latest)));
            }
        }
    }

    static Predicate<JournalEvent> wanted(@Nullable String type, @Nullable String prefix, @Nullable ResourceName name) {
        return event -> {
            ResourceName resource = event.resource();
            if (resource == null) {
                return type == null && prefix == null && name == null;
            }
            return (type == null || resource.type().word().equals(type))
                    && (prefix == null || resource.text().startsWith(prefix))
                    && (name == null || resource.isSameOrBelow(name) || name.isSameOrBelow(resource));
        };
    }
}
