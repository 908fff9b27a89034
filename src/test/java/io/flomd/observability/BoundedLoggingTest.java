package io.flomd.observability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.OutputStreamAppender;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 2, unit = TimeUnit.MINUTES)
class BoundedLoggingTest {
    private static final long LIMIT_MILLIS = 60_000;
    private static final int ANY = 1_000_000;

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final Meters meters = new Meters(registry);
    private final LoggerContext context = new LoggerContext();
    private final Logger root = context.getLogger("ROOT");
    private final Logger log = context.getLogger("a.b");
    private final AtomicLong nanoTime = new AtomicLong();
    private final Output output = new Output();

    /** An appender that records its lines, and that the test can block or break. */
    private static final class Output extends AppenderBase<ILoggingEvent> {
        final List<String> lines = new CopyOnWriteArrayList<>();
        final CountDownLatch entered = new CountDownLatch(1);
        volatile CountDownLatch open = new CountDownLatch(0);
        volatile boolean broken;

        @Override
        protected void append(ILoggingEvent event) {
            entered.countDown();
            try {
                open.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            if (broken) {
                throw new OutOfMemoryError("planted");
            }
            lines.add(event.getThreadName() + " " + event.getLevel() + " " + event.getFormattedMessage());
        }
    }

    @BeforeEach
    void attach() {
        context.setMDCAdapter(new LogbackMDCAdapter());
        root.setLevel(Level.INFO);
        output.setContext(context);
        output.setName("output");
        output.start();
        root.addAppender(output);
    }

    private BoundedLogging limit(int maxQueuedLines, int maxLinesPerSecond) {
        return new BoundedLogging(context, maxQueuedLines, maxLinesPerSecond, meters, nanoTime::get);
    }

    private void addStream(OutputStream out) {
        OutputStreamAppender<ILoggingEvent> stream = new OutputStreamAppender<>();
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern("%level %message%n%ex");
        encoder.start();
        stream.setContext(context);
        stream.setEncoder(encoder);
        stream.setOutputStream(out);
        stream.start();
        root.addAppender(stream);
    }

    private double count(String limit) {
        return registry.get("flom.limits").tag("limit", limit).counter().count();
    }

    @Test
    void writesMessagesInOrder() throws Exception {
        try (BoundedLogging logging = limit(1000, ANY)) {
            for (int i = 0; i < 500; i++) {
                log.info("line {}", i);
            }
            assertThat(logging.awaitWritten(LIMIT_MILLIS)).isTrue();
            assertThat(output.lines)
                    .hasSize(500)
                    .startsWith(thread() + "INFO line 0")
                    .endsWith(thread() + "INFO line 499");
        }
        assertThat(registry.get("flom.limits.allowed")
                        .tag("limit", "max-queued-lines")
                        .gauge()
                        .value())
                .isEqualTo(1000);
        assertThat(count("max-queued-lines")).isZero();
    }

    @Test
    void blockedAppenderDoesNotBlockLoggingThreads() throws Exception {
        output.open = new CountDownLatch(1);
        try (BoundedLogging logging = limit(10, ANY)) {
            log.info("in the output");
            output.entered.await();
            for (int i = 0; i < 10; i++) {
                log.info("queued {}", i);
            }
            assertThat(count("max-queued-lines")).isZero();
            log.info("one too many");
            log.error("and another one");
            assertThat(count("max-queued-lines")).isEqualTo(2);
            assertThat(logging.awaitWritten(1)).isFalse();
            output.open.countDown();
            await().atMost(Duration.ofMillis(LIMIT_MILLIS)).until(() -> output.lines.size() == 12);
            assertThat(output.lines.get(10)).endsWith("queued 9");
            assertThat(output.lines.get(11))
                    .endsWith(
                            "WARN 2 log lines were dropped: the output cannot keep up (flom.logging.max-queued-lines)");
        }
    }

    @Test
    void blockedAppenderDoesNotDelayShutdown() {
        output.open = new CountDownLatch(1);
        Semaphore written = new Semaphore(0);
        addStream(new OutputStream() {
            @Override
            public void write(int b) {
                written.acquireUninterruptibly();
            }
        });
        BoundedLogging logging = limit(1, ANY);
        log.info("in the output");
        logging.close();
        log.info("after the end");
        // Stop Logback, as happens when the process exits. Stopping must finish even though the output is blocked.
        Thread end = new Thread(context::stop);
        end.start();
        await().atMost(Duration.ofSeconds(30)).until(() -> !end.isAlive());
        assertThat(output.lines).isEmpty();
        output.open.countDown();
        written.release(Integer.MAX_VALUE);
    }

    @Test
    void restoresOriginalAppenderOnClose() {
        BoundedLogging logging = limit(10, 1);
        log.warn("{}", 1);
        logging.close();
        assertThat(root.isAttached(output)).isTrue();
        assertThat(output.isStarted()).isTrue();
        log.warn("{}", 2);
        log.warn("{}", 3);
        assertThat(output.lines).hasSize(3);
    }

    @Test
    void keepsLoggingAfterAppenderThrowsError() throws Exception {
        try (BoundedLogging logging = limit(10, ANY)) {
            output.broken = true;
            log.info("lost");
            assertThat(logging.awaitWritten(LIMIT_MILLIS)).isTrue();
            output.broken = false;
            log.info("written");
            assertThat(logging.awaitWritten(LIMIT_MILLIS)).isTrue();
            assertThat(output.lines).anyMatch(line -> line.endsWith("INFO written"));
        }
    }

    @Test
    void limitsRateOfRepeatedWarnings() {
        try (BoundedLogging logging = limit(1000, 3)) {
            for (int i = 0; i < 3; i++) {
                log.warn("{} is bad", i);
            }
            assertThat(count("max-lines-per-second")).isZero();
            log.warn("{} is bad", 3);
            log.error("{} is bad", 4);
            assertThat(count("max-lines-per-second")).isEqualTo(2);
            log.warn("{} is worse", 5);
            context.getLogger("a.c").warn("{} is bad", 6);
            log.info("{} is nothing", 7);
            await().atMost(Duration.ofMillis(LIMIT_MILLIS)).until(() -> output.lines.size() == 7);
            assertThat(output.lines.get(6))
                    .endsWith("WARN 2 log lines were dropped: too many per second (flom.logging.max-lines-per-second):"
                            + " a.b: {} is bad");
            nanoTime.addAndGet(TimeUnit.SECONDS.toNanos(1));
            log.warn("{} is bad", 8);
            assertThat(count("max-lines-per-second")).isEqualTo(2);
            await().atMost(Duration.ofMillis(LIMIT_MILLIS)).until(() -> output.lines.size() == 8);
        }
    }

    @Test
    void limitsLogRatePerClientAddress() {
        try (BoundedLogging logging = limit(1000, 8)) {
            log.warn("{} is bad", "192.0.2.7:1");
            log.warn("{} is bad", "192.0.2.7:2");
            assertThat(count("max-lines-per-second")).isZero();
            log.warn("{} is bad", "192.0.2.7:3");
            assertThat(count("max-lines-per-second")).isEqualTo(1);
            log.warn("{} is bad", "[2001:db8:0:1::1]:1");
            log.warn("{} is bad", "[2001:db8:0:1::2]:1");
            log.warn("{} is bad", "[2001:db8:0:1:ffff::3]:1");
            assertThat(count("max-lines-per-second"))
                    .as("networks of 64 bits are one")
                    .isEqualTo(2);
            log.warn("{} is bad", "[2001:db8:0:2::1]:1");
            log.warn("{} is bad", "192.0.2.8:1");
            assertThat(count("max-lines-per-second")).isEqualTo(2);
            nanoTime.addAndGet(TimeUnit.SECONDS.toNanos(1));
            log.warn("{} is bad", "192.0.2.7:4");
            assertThat(count("max-lines-per-second")).isEqualTo(2);
            log.warn("{} is bad", "192.0.2.7");
            log.warn("{} is bad", "192.0.2.7:5 (anna@web1 a:b[7])");
            assertThat(count("max-lines-per-second"))
                    .as("an address alone, or with a program, is the same source")
                    .isEqualTo(3);
        }
    }

    @Test
    void limitsRateOfMessagesWithStructuredFields() {
        try (BoundedLogging logging = limit(1000, 8)) {
            for (String peer : List.of("192.0.2.7:1", "192.0.2.7:2", "192.0.2.7:3", "192.0.2.8:1")) {
                log.atWarn().addKeyValue("peer", peer).log("{} is bad", peer);
            }
            assertThat(count("max-lines-per-second")).isEqualTo(1);
        }
    }

    @Test
    void doesNotApplyPerClientRateLimitToMessagesThatConcernNoClient() {
        try (BoundedLogging logging = limit(1000, 8)) {
            for (int i = 0; i < 8; i++) {
                log.warn("Cannot join {} on {}", "239.255.0.1", "pod" + i);
            }
            assertThat(count("max-lines-per-second")).isZero();
        }
    }

    @Test
    void appliesRateLimitEvenWhenEveryLogMessageHasDifferentText() {
        try (BoundedLogging logging = limit(1000, 3)) {
            for (int i = 0; i < 10; i++) {
                log.warn("bad: " + i);
            }
            assertThat(count("max-lines-per-second")).isEqualTo(7);
        }
    }

    @Test
    void fallsBackToSharedRateLimitWhenThereAreTooManyMessageTypes() {
        LogRateLimiter rate = new LogRateLimiter(1, () -> 0, () -> {});
        for (int i = 0; i < LogRateLimiter.MAX_KINDS; i++) {
            rate.decide(null, log, Level.WARN, "kind " + i + " {}", new Object[] {1}, null);
        }
        assertThat(rate.takeDropped()).isEmpty();
        for (int i = 0; i < 5; i++) {
            rate.decide(null, log, Level.WARN, "other " + i + " {}", new Object[] {1}, null);
        }
        assertThat(rate.takeDropped()).containsOnlyKeys("others").containsValue(4L);
    }

    @Test
    void messagesBelowLogLevelDoNotCountTowardsRateLimit() {
        log.setLevel(Level.ERROR);
        try (BoundedLogging logging = limit(1000, 1)) {
            for (int i = 0; i < 10; i++) {
                log.warn("{}", i);
            }
            assertThat(count("max-lines-per-second")).isZero();
        }
    }

    @Test
    void escapesControlCharactersInArguments() throws Exception {
        try (BoundedLogging logging = limit(1000, ANY)) {
            log.info("\n\n*** a report\nof several lines");
            log.info("one {} two {}", "a\nb\u001b", new Object[] {"\r"});
            log.info("three\n{}", "c\\d");
            assertThat(logging.awaitWritten(LIMIT_MILLIS)).isTrue();
            assertThat(output.lines)
                    .containsExactly(
                            thread() + "INFO \n\n*** a report\nof several lines",
                            thread() + "INFO one a\\nb\\u001b two [\\r]",
                            thread() + "INFO three\nc\\\\d");
        }
    }

    @Test
    void escapesControlCharactersInExceptionMessages() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        addStream(bytes);
        try (BoundedLogging logging = limit(1000, ANY)) {
            RuntimeException failure = new IllegalStateException(
                    "outer\nERROR forged", new IllegalArgumentException("inner\nERROR forged"));
            failure.addSuppressed(new IllegalArgumentException("beside\nERROR forged"));
            log.error("{} failed", "it", failure);
            assertThat(logging.awaitWritten(LIMIT_MILLIS)).isTrue();
        }
        String written = bytes.toString(StandardCharsets.UTF_8);
        assertThat(written)
                .startsWith("ERROR it failed")
                .contains("IllegalStateException: outer\\nERROR forged")
                .contains("Caused by: java.lang.IllegalArgumentException: inner\\nERROR forged")
                .contains("beside\\nERROR forged")
                .contains("\tat " + BoundedLoggingTest.class.getName());
        assertThat(written.lines()).noneMatch(line -> line.startsWith("ERROR forged"));
    }

    private static String thread() {
        return Thread.currentThread().getName() + " ";
    }
}
