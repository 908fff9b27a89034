package io.flomd.engine;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.flomd.table.model.SessionInfo;
import org.junit.jupiter.api.Test;

class ClientLogTest {
    /** Log pipelines read this field. {@code StandaloneIT} checks the name that it has in the format ECS. */
    @Test
    void namesFieldProcessUnlessFormatIsEcs() {
        Logger log = new LoggerContext().getLogger("clients");
        ListAppender<ILoggingEvent> output = new ListAppender<>();
        output.start();
        log.addAppender(output);
        SessionInfo client = new SessionInfo("tcp", "192.0.2.7:4711", null, null, "backup.sh[1]", 0);

        ClientLog.about(log.atWarn(), client, null).log("a message");

        assertThat(output.list.get(0).getKeyValuePairs())
                .extracting(pair -> pair.key + "=" + pair.value)
                .containsExactly("peer=192.0.2.7:4711", "process=backup.sh[1]");
    }
}
