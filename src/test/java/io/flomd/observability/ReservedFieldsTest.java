package io.flomd.observability;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.spi.AppenderAttachable;
import io.flomd.engine.ClientLog;
import io.flomd.table.model.SessionInfo;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayOutputStream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.logging.logback.StructuredLogEncoder;
import org.springframework.core.env.Environment;
import org.springframework.mock.env.MockEnvironment;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the names of a client's fields in Spring Boot's JSON formats. Log pipelines depend on them. */
class ReservedFieldsTest {
    private static final String PROCESS = "anna@web1 backup.sh[4711]";

    private final LoggerContext context = new LoggerContext();
    private final Logger log = context.getLogger("ROOT");
    private final MockEnvironment settings = new MockEnvironment();

    @Test
    void renamesFieldOnlyInOutputThatUsesItsName() throws InterruptedException {
        ByteArrayOutputStream ecs = addOutput("ecs");
        ByteArrayOutputStream logstash = addOutput("logstash");
        ByteArrayOutputStream gelf = addOutput("gelf");

        logAboutClient();

        assertThat(onlyLine(ecs).path("flom_process").asString()).isEqualTo(PROCESS);
        assertThat(onlyLine(ecs).path("message").asString()).isEqualTo("192.0.2.7:4711 is late");
        assertThat(onlyLine(logstash).path("process").asString()).isEqualTo(PROCESS);
        assertThat(onlyLine(gelf).path("_process").asString()).isEqualTo(PROCESS);
    }

    @Test
    void keepsNamesInEcsIfFieldsHavePrefix() throws InterruptedException {
        settings.setProperty("logging.structured.json.context.prefix", "flom");
        ByteArrayOutputStream ecs = addOutput("ecs");

        logAboutClient();

        assertThat(onlyLine(ecs).at("/flom/process").asString()).isEqualTo(PROCESS);
    }

    @Test
    void renamesFieldThatUserAddsToEveryMessage() throws InterruptedException {
        settings.setProperty("logging.structured.json.add.peer", "east");
        ByteArrayOutputStream logstash = addOutput("logstash");

        logAboutClient();

        assertThat(onlyLine(logstash).path("peer").asString()).isEqualTo("east");
        assertThat(onlyLine(logstash).path("flom_peer").asString()).isEqualTo("192.0.2.7:4711");
    }

    @Test
    void renamesFieldForOutputBehindAnotherAppender() throws InterruptedException {
        AsyncAppender async = new AsyncAppender();
        ByteArrayOutputStream ecs = addOutput("ecs", async);
        async.setContext(context);
        async.setMaxFlushTime(0);
        async.start();
        log.addAppender(async);

        logAboutClient();
        async.stop();

        assertThat(onlyLine(ecs).path("flom_process").asString()).isEqualTo(PROCESS);
    }

    private ByteArrayOutputStream addOutput(String format) {
        return addOutput(format, log);
    }

    private ByteArrayOutputStream addOutput(String format, AppenderAttachable<ILoggingEvent> parent) {
        context.putObject(Environment.class.getName(), settings);
        StructuredLogEncoder encoder = new StructuredLogEncoder();
        encoder.setContext(context);
        encoder.setFormat(format);
        encoder.start();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        OutputStreamAppender<ILoggingEvent> output = new OutputStreamAppender<>();
        output.setContext(context);
        output.setEncoder(encoder);
        output.setOutputStream(bytes);
        output.start();
        parent.addAppender(output);
        return bytes;
    }

    private void logAboutClient() throws InterruptedException {
        context.setMDCAdapter(new LogbackMDCAdapter());
        SessionInfo client = new SessionInfo("tcp", "192.0.2.7:4711", null, null, PROCESS, 0);
        try (BoundedLogging logging =
                new BoundedLogging(context, 100, 100, new Meters(new SimpleMeterRegistry()), () -> 0)) {
            ClientLog.about(log.atWarn(), client, null).log("{} is late", client.peerAddress());
            assertThat(logging.awaitWritten(60_000)).isTrue();
        }
    }

    private static JsonNode onlyLine(ByteArrayOutputStream output) {
        return JsonMapper.shared().readTree(output.toByteArray());
    }
}
