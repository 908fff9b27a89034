package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.server.TestServer;
import io.flomd.testing.ServerPlace;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Checks that lost locks and server outages are logged concisely. */
class ObservedClientTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(ObservedClient.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final TestServer server = new TestServer(Instance.LEASES);
    private final Instance instance = new Instance(server.address().getPort(), Duration.ofSeconds(30));
    private final ObservedClient client = new ObservedClient(instance.client);

    @BeforeEach
    void listen() {
        logger.setLevel(Level.DEBUG);
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
        logger.setLevel(null);
        instance.close();
        server.close();
    }

    private List<String> lines(String resource) {
        return List.copyOf(log.list).stream()
                .filter(event -> event.getFormattedMessage().contains(resource))
                .map(event -> event.getLevel() + " " + event.getFormattedMessage())
                .toList();
    }

    @Test
    void logsHolderWhenLockIsBusy() throws Exception {
        try (Instance other = new Instance(server.address().getPort(), Duration.ofSeconds(30))) {
            HeldLock held = other.client.acquire(LockRequest.of("/log/skipped"));
            assertThat(client.tryAcquire(LockRequest.of("/log/skipped").notWaiting()))
                    .isEmpty();
            held.release();
        }
        assertThat(lines("/log/skipped"))
                .singleElement()
                .asString()
                .startsWith("DEBUG Not acquired: resource '/log/skipped': ")
                .contains("locked by ");
    }

    @Test
    void logsLostLeaseOnlyOnce() throws Exception {
        try (Instance brief = new Instance(server.address().getPort(), Duration.ofSeconds(1))) {
            ObservedClient user = new ObservedClient(brief.client);
            CountDownLatch losses = new CountDownLatch(2);
            for (String name : List.of("/log/lost/1", "/log/lost/2")) {
                user.acquire(LockRequest.of(name)).held().onLost(loss -> losses.countDown());
            }
            server.close();
            assertThat(losses.await(60, TimeUnit.SECONDS)).isTrue();
            // The listener that logs the loss runs on another thread.
            await().atMost(Instance.LIMIT).until(() -> !lines("/log/lost/").isEmpty());
        }
        assertThat(lines("/log/lost/")).singleElement().asString().startsWith("WARN The lock on resource '/log/lost/");
    }

    /** Schedulers log the exception of each job, so repeated stack traces would flood the log. */
    @Test
    void omitsStackTraceFromRepeatedExceptionsWhileServerIsDown() {
        server.close();
        assertThat(failure().getStackTrace()).isNotEmpty();
        FlomException second = failure();
        assertThat(second).hasMessageContaining("no server");
        assertThat(second.getStackTrace()).isEmpty();
    }

    private FlomException failure() {
        try {
            throw new AssertionError(client.tryAcquireUninterruptibly(
                            LockRequest.of("/log/outage").notWaiting()) + " without a server");
        } catch (FlomException e) {
            return e;
        }
    }

    @Test
    void keepsRetryingUninterruptiblyDuringOutageAndPreservesInterruptFlag() {
        try (ServerPlace place = new ServerPlace(0);
                Instance waiting = new Instance(place.port(), Duration.ofSeconds(30))) {
            CompletableFuture<Boolean> isInterrupted = waiting.begin(() -> {
                Thread.currentThread().interrupt();
                new ObservedClient(waiting.client)
                        .acquireWithRetryUninterruptibly(LockRequest.of("/log/retried"))
                        .release();
                return Thread.interrupted();
            });
            await().atMost(Instance.LIMIT).until(() -> !lines("/log/retried").isEmpty());
            place.begin(server.address().getPort());
            assertThat(isInterrupted).succeedsWithin(Instance.LIMIT).isEqualTo(true);
        }
        assertThat(lines("/log/retried")).singleElement().asString().contains("is waiting for a server");
    }
}
