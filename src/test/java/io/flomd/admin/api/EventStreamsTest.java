package io.flomd.admin.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.engine.LockSession;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.web.ApiProblem;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

class EventStreamsTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final ApiServer api = new ApiServer();
    private final Scheduler worker = Schedulers.newSingle("events-test", true);
    private final AtomicLong nanos = new AtomicLong();
    private final long first = api.journal.firstEventId();
    private final EventStreams streams = new EventStreams(api.journal, api, 2, nanos::get);

    @AfterEach
    void stop() {
        worker.dispose();
        api.close();
    }

    private Flux<String> open(String prefix, Long after) {
        return streams.open(EventStreams.wanted(null, prefix, null), after, worker)
                .skip(1);
    }

    private void lock(String name) {
        LockSession session = api.session("192.0.2.1:1");
        ApiServer.lock(session, name, LockMode.EX);
        session.close();
    }

    @Test
    void sendsMissedEventsWhenClientReconnects() {
        lock("a");
        lock("b");
        String all = open(null, first - 1).blockFirst(LONG);
        assertThat(all)
                .startsWith("event: resource-created\nid: " + first + "\n")
                .contains("\"resource\":\"b\"");
        String rest = open(null, first + 2).blockFirst(LONG);
        assertThat(rest)
                .startsWith("event: resource-created\nid: " + (first + 3) + "\n")
                .doesNotContain("\"resource\":\"a\"");
        assertThat(open("b", first - 1).blockFirst(LONG)).doesNotContain("\"resource\":\"a\"");
    }

    /**
     * Covers a client that resumes with an event id that this process does not know, for example one from before a
     * restart or from another node.
     */
    @ParameterizedTest
    @ValueSource(longs = {0, ApiServer.FIRST_EVENT - 2, ApiServer.FIRST_EVENT + 1_000, Long.MAX_VALUE})
    void warnsOfMissedEventsWhenEventIdIsUnknown(long last) {
        lock("a");
        String text = open(null, last).blockFirst(LONG);
        assertThat(text)
                .startsWith("event: gap\nid: " + (first - 1) + "\ndata: {\"missed\":0,\"more\":true}\n\n"
                        + "event: resource-created\nid: " + first + "\n");
        assertThat(open(null, first - 1).blockFirst(LONG)).doesNotContain("event: gap");
    }

    @Test
    void sendsBacklogOfRecentEventsToNewClient() {
        while (api.journal.nextEventId() <= first + EventStreams.BACKLOG) {
            lock("a");
        }
        long shown = api.journal.nextEventId() - EventStreams.BACKLOG;
        assertThat(open(null, null).blockFirst(LONG))
                .contains("\nid: " + shown + "\n")
                .doesNotContain("id: " + first + "\n", "event: gap");
    }

    @Test
    void sendsGapEventWithNumberOfSkippedEvents() {
        while (api.journal.nextEventId() <= first + 1_000) {
            lock("a");
        }
        long end = api.journal.nextEventId();
        String text = open(null, first - 1).blockFirst(LONG);
        assertThat(text.lines().filter("event: granted"::equals)).hasSizeLessThan(EventStreams.MAX_PER_PERIOD);
        assertThat(text)
                .contains("event: gap\nid: " + (end - 1) + "\ndata: {\"missed\":"
                        + (end - first - EventStreams.MAX_PER_PERIOD) + "}");
    }

    @Test
    void refusesNewStreamWhileStreamLimitIsReached() {
        Disposable one = open(null, null).subscribe();
        Disposable other = open(null, null).subscribe();
        assertThatThrownBy(() -> open(null, null).blockFirst(LONG))
                .isInstanceOf(ApiProblem.class)
                .hasMessageContaining("flom.admin.max-event-streams = 2");
        one.dispose();
        open(null, null).subscribe().dispose();
        other.dispose();
        assertThat(api.seen).contains("too many streams");
    }

    @Test
    void doesNotCountUnreadStreamsTowardsMaximumNumberOfStreams() {
        for (int i = 0; i < 3; i++) {
            open(null, null);
        }
        assertThat(open(null, first - 1).blockFirst(LONG)).isNotNull();
        assertThat(api.seen).doesNotContain("too many streams");
    }

    @Test
    void closesStreamOfClientThatDoesNotRead() {
        lock("a");
        BaseSubscriber<String> slow = new BaseSubscriber<>() {
            @Override
            protected void hookOnSubscribe(org.reactivestreams.Subscription subscription) {
                subscription.request(1);
            }
        };
        Flux<String> stream = streams.open(EventStreams.wanted(null, null, null), first - 1, worker);
        List<String> read = new java.util.concurrent.CopyOnWriteArrayList<>();
        stream.doOnNext(read::add).subscribe(slow);
        org.awaitility.Awaitility.await().until(() -> read.size() == 1);
        nanos.set(EventStreams.READ_TIMEOUT.toNanos() + 1);
        slow.request(10);
        org.awaitility.Awaitility.await().until(() -> api.seen.contains("stream closed"));
        assertThat(api.seen).contains("slow reader");
    }

    @Test
    void pathFilterIncludesEventsOfAncestorsAndDescendants() {
        assertThat(EventStreams.wanted("set", null, null)).isNotNull();
        ResourceName path = ResourceName.of("/a/b");
        lock("/a");
        lock("/a/b/c");
        lock("/a/x");
        assertThat(api.journal.eventsFrom(first, 100).stream()
                        .filter(EventStreams.wanted(null, null, path))
                        .map(event -> event.resource().text())
                        .distinct())
                .containsExactly("/a", "/a/b/c");
    }
}
