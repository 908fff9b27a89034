package io.flomd.observability;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.spi.AppenderAttachable;
import io.flomd.text.EscapedText;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.KeyValuePair;
import org.slf4j.helpers.MessageFormatter;

/**
 * Protects the service from its own logging: no thread ever waits for an appender, and clients cannot flood the log.
 * Until it is closed, this class puts a bounded queue in front of each configured appender and rate-limits warnings.
 * Once per second, it logs how many lines were dropped.
 */
public final class BoundedLogging implements AutoCloseable {
    public static final String QUEUE = "max-queued-lines";
    public static final String RATE = "max-lines-per-second";

    private final LoggerContext context;
    private final Logger log;
    private final LogRateLimiter rate;
    private final List<QueuedAppender> outputs = new ArrayList<>();
    private final ScheduledExecutorService reports =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("flom-log-report", true));

    /** @param meters used to count dropped lines */
    @SuppressWarnings("FutureReturnValueIgnored") // the periodic report stops when its executor is shut down
    public BoundedLogging(
            LoggerContext context, int maxQueuedLines, int maxLinesPerSecond, Meters meters, LongSupplier nanoTime) {
        this.context = context;
        this.log = context.getLogger(BoundedLogging.class);
        meters.registerLimit(QUEUE, maxQueuedLines);
        meters.registerLimit(RATE, maxLinesPerSecond);
        rate = new LogRateLimiter(maxLinesPerSecond, nanoTime, () -> meters.limitReached(RATE));
        context.addTurboFilter(rate);
        for (ch.qos.logback.classic.Logger logger : context.getLoggerList()) {
            List<Appender<ILoggingEvent>> appenders = new ArrayList<>();
            logger.iteratorForAppenders().forEachRemaining(appenders::add);
            for (Appender<ILoggingEvent> output : appenders) {
                QueuedAppender queue =
                        new QueuedAppender(logger, output, maxQueuedLines, () -> meters.limitReached(QUEUE));
                queue.start();
                logger.addAppender(queue);
                logger.detachAppender(output);
                outputs.add(queue);
            }
        }
        reports.scheduleWithFixedDelay(this::report, 1, 1, TimeUnit.SECONDS);
    }

    private void report() {
        // Log the number of dropped lines only if a queue has room. Otherwise that message would be dropped too, and
        // the number would be lost.
        if (outputs.stream().anyMatch(QueuedAppender::hasRoom)) {
            rate.takeDropped()
                    .forEach((kind, count) -> log.warn(
                            "{} log lines were dropped: too many per second (flom.logging.{}): {}", count, RATE, kind));
        }
        for (QueuedAppender output : outputs) {
            long count = output.hasRoom() ? output.dropped.getAndSet(0) : 0;
            if (count > 0) {
                log.warn("{} log lines were dropped: the output cannot keep up (flom.logging.{})", count, QUEUE);
            }
        }
    }

    /** Waits until all queued lines are written. Returns false if the timeout expires first. */
    public boolean awaitWritten(long limitMillis) throws InterruptedException {
        boolean complete = true;
        for (QueuedAppender output : outputs) {
            complete &= output.awaitWritten(limitMillis);
        }
        return complete;
    }

    /**
     * Restores the original appenders. If an appender is blocked, it is not restored, so that it cannot delay the exit
     * of the process.
     */
    @Override
    public void close() {
        reports.shutdown();
        report();
        context.getTurboFilterList().remove(rate);
        for (QueuedAppender queue : outputs) {
            if (queue.end()) {
                queue.logger.addAppender(queue.output);
                queue.logger.detachAppender(queue);
            }
        }
    }

    /**
     * Writes log lines to another appender on a separate thread, so that a blocked output never blocks the loggers.
     * Drops and counts lines if the queue is full. Logback's AsyncAppender is not suitable: its thread dies on an
     * Error, and stopping it also stops the wrapped appender.
     */
    private static final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
        /** Timeout for writing the remaining lines when the appender stops. */
        private static final long STOP_LIMIT_MILLIS = 1000;

        private final AppenderAttachable<ILoggingEvent> logger;
        private final Appender<ILoggingEvent> output;
        private final ReservedFields reservedFields;
        /** Lines dropped since the last report. */
        private final AtomicLong dropped = new AtomicLong();

        private final ThreadPoolExecutor writer;

        /** @param onDropped called for each dropped line, on the logging thread; must neither fail nor log */
        QueuedAppender(
                AppenderAttachable<ILoggingEvent> logger,
                Appender<ILoggingEvent> output,
                int maxLines,
                Runnable onDropped) {
            this.logger = logger;
            this.output = output;
            reservedFields = new ReservedFields(output);
            setName(output.getName());
            setContext(output.getContext());
            writer = new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(maxLines),
                    new DefaultThreadFactory("flom-log", true),
                    (line, full) -> {
                        dropped.incrementAndGet();
                        onDropped.run();
                    });
            writer.prestartCoreThread();
        }

        /** Whether at least half of the queue is free. */
        boolean hasRoom() {
            return writer.getQueue().remainingCapacity() >= writer.getQueue().size();
        }

        @Override
        protected void append(ILoggingEvent event) {
            event.prepareForDeferredProcessing();
            ILoggingEvent line = escaped(event, reservedFields.rename(event.getKeyValuePairs()));
            writer.execute(() -> {
                try {
                    output.doAppend(line);
                } catch (Throwable failure) { // logging must continue, especially when memory is low
                    dropped.incrementAndGet();
                }
            });
        }

        boolean awaitWritten(long limitMillis) throws InterruptedException {
            long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMillis);
            FutureTask<?> last = new FutureTask<>(() -> {}, null);
            try {
                // Use the queue directly, because execute() would drop the task if the queue is full.
                if (!writer.getQueue().offer(last, limitMillis, TimeUnit.MILLISECONDS)) {
                    return false;
                }
                last.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                return true;
            } catch (ExecutionException | TimeoutException e) {
                return false;
            }
        }

        /**
         * Writes the remaining lines and stops the wrapped appender. If writing the lines times out, the wrapped
         * appender is left open, because the writer thread may still be using it.
         */
        @Override
        public void stop() {
            if (end()) {
                output.stop();
            }
        }

        /**
         * Like {@link #stop}, but leaves the wrapped appender open. Returns false if the wrapped appender is blocked,
         * or if this appender was already stopped.
         */
        boolean end() {
            boolean complete = false;
            try {
                complete = isStarted() && awaitWritten(STOP_LIMIT_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            super.stop();
            writer.shutdownNow();
            return complete;
        }

        /**
         * Escapes the arguments and exception messages of the event, so that a client cannot forge log lines by putting
         * a line break in a name. The message template is not escaped, so multi-line reports stay readable.
         *
         * @param fields the structured fields of the result
         */
        private static ILoggingEvent escaped(ILoggingEvent event, @Nullable List<KeyValuePair> fields) {
            Object[] arguments = event.getArgumentArray();
            String formatted = event.getFormattedMessage();
            boolean plainMessage = arguments == null || formatted == null || EscapedText.isPlain(formatted);
            ThrowableProxy failure = event.getThrowableProxy() instanceof ThrowableProxy proxy ? proxy : null;
            if (plainMessage && failure == null && Objects.equals(fields, event.getKeyValuePairs())) {
                return event;
            }
            LoggingEvent escaped = new LoggingEvent();
            escaped.setLoggerContextRemoteView(event.getLoggerContextVO());
            escaped.setLoggerName(event.getLoggerName());
            escaped.setLevel(event.getLevel());
            escaped.setThreadName(event.getThreadName());
            escaped.setInstant(event.getInstant());
            escaped.setSequenceNumber(event.getSequenceNumber());
            escaped.setMDCPropertyMap(event.getMDCPropertyMap());
            escaped.setKeyValuePairs(fields);
            if (event.getMarkerList() != null) {
                event.getMarkerList().forEach(escaped::addMarker);
            }
            escaped.setMessage(plainMessage || arguments == null ? formatted : format(event.getMessage(), arguments));
            if (failure != null) {
                escaped.setThrowableProxy(new EscapedThrowable(failure));
            }
            return escaped;
        }

        private static String format(String message, Object[] arguments) {
            Object[] escaped = Arrays.stream(arguments)
                    .map(argument -> argument instanceof Object[] several
                            ? EscapedText.of(Arrays.deepToString(several))
                            : EscapedText.of(String.valueOf(argument)))
                    .toArray();
            return MessageFormatter.basicArrayFormat(message, escaped);
        }

        private static @Nullable String escaped(@Nullable String text) {
            return text == null ? null : EscapedText.of(text);
        }

        /**
         * Escapes the messages of an exception and of its causes. This class extends {@link ThrowableProxy} because
         * structured logging accepts only that type.
         */
        private static final class EscapedThrowable extends ThrowableProxy {
            private final ThrowableProxy original;

            EscapedThrowable(ThrowableProxy original) {
                super(original.getThrowable());
                this.original = original;
            }

            @Override
            public @Nullable String getMessage() {
                return escaped(original.getMessage());
            }

            @Override
            public @Nullable String getOverridingMessage() {
                return escaped(original.getOverridingMessage());
            }

            @Override
            public int getCommonFrames() {
                return original.getCommonFrames();
            }

            @Override
            public boolean isCyclic() {
                return original.isCyclic();
            }

            @Override
            public @Nullable IThrowableProxy getCause() {
                return original.getCause() instanceof ThrowableProxy cause ? new EscapedThrowable(cause) : null;
            }

            @Override
            public IThrowableProxy[] getSuppressed() {
                return Arrays.stream(original.getSuppressed())
                        .map(suppressed -> new EscapedThrowable((ThrowableProxy) suppressed))
                        .toArray(IThrowableProxy[]::new);
            }
        }
    }
}
