package io.flomd.observability;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.OutputStreamAppender;
import io.flomd.engine.ClientLog;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.slf4j.event.KeyValuePair;
import org.springframework.boot.logging.logback.StructuredLogEncoder;

/**
 * Renames the field {@link ClientLog#PROCESS} for outputs that reserve its name. The Elastic Common Schema (ECS) uses
 * that name for the server's own process, and Spring Boot cannot write a message that repeats a field.
 */
final class ProcessField {
    private static final String OTHER_NAME = "program";

    private ProcessField() {}

    /**
     * Finds out by encoding a sample, which is not written. The encoder does not reveal its format, and settings such
     * as a prefix for all fields make the name available even in ECS.
     */
    static boolean isReservedBy(Appender<ILoggingEvent> output) {
        if (!(output instanceof OutputStreamAppender<ILoggingEvent> stream
                && stream.getEncoder() instanceof StructuredLogEncoder encoder)) {
            return false;
        }
        LoggingEvent sample = new LoggingEvent();
        sample.setLoggerName(ProcessField.class.getName());
        sample.setLevel(Level.WARN);
        sample.setInstant(Instant.EPOCH);
        sample.setMDCPropertyMap(Map.of());
        sample.setMessage("sample");
        sample.addKeyValuePair(new KeyValuePair(ClientLog.PROCESS, "sample"));
        try {
            encoder.encode(sample);
            return false;
        } catch (IllegalStateException repeatedField) {
            return true;
        }
    }

    static List<KeyValuePair> renamedIn(List<KeyValuePair> fields) {
        return fields.stream()
                .map(field -> ClientLog.PROCESS.equals(field.key) ? new KeyValuePair(OTHER_NAME, field.value) : field)
                .toList();
    }
}
