package io.flomd.observability;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.spi.AppenderAttachable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;
import org.springframework.boot.logging.logback.StructuredLogEncoder;

/**
 * Renames the structured fields whose names an output already uses, because Spring Boot cannot write a message that
 * repeats a field. For example, the Elastic Common Schema (ECS) uses {@code process} for the server's own process.
 * Thread-safe.
 */
final class ReservedFields {
    private static final String PREFIX = "flom_";

    private final List<StructuredLogEncoder> encoders = new ArrayList<>();
    /** The names of fields are constants in the code, so this map stays small. */
    private final Map<String, Boolean> reserved = new ConcurrentHashMap<>();

    ReservedFields(Appender<ILoggingEvent> output) {
        addEncodersOf(output);
    }

    private void addEncodersOf(Appender<?> output) {
        if (output instanceof AppenderAttachable<?> wrapper) {
            wrapper.iteratorForAppenders().forEachRemaining(this::addEncodersOf);
        } else if (output instanceof OutputStreamAppender<?> stream
                && stream.getEncoder() instanceof StructuredLogEncoder encoder) {
            encoders.add(encoder);
        }
    }

    /** Returns the fields with names that the output can write. */
    @Nullable
    List<KeyValuePair> rename(@Nullable List<KeyValuePair> fields) {
        if (fields == null || encoders.isEmpty()) {
            return fields;
        }
        return fields.stream()
                .map(field -> reserved.computeIfAbsent(field.key, this::isReserved)
                        ? new KeyValuePair(PREFIX + field.key, field.value)
                        : field)
                .toList();
    }

    /**
     * Encodes a sample, which is not written. An encoder does not reveal its format, and users can add, rename and
     * prefix fields.
     */
    private boolean isReserved(String name) {
        LoggingEvent sample = new LoggingEvent();
        sample.setLoggerName(ReservedFields.class.getName());
        sample.setLevel(Level.WARN);
        sample.setInstant(Instant.EPOCH);
        sample.setMDCPropertyMap(Map.of());
        sample.setMessage("sample");
        sample.addKeyValuePair(new KeyValuePair(name, "sample"));
        try {
            encoders.forEach(encoder -> encoder.encode(sample));
            return false;
        } catch (RuntimeException repeatedField) {
            // No failure may reach the caller, which can be a thread that serves clients.
            return true;
        }
    }
}
