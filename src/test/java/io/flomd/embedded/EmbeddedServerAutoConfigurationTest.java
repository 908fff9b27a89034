package io.flomd.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.mock.env.MockEnvironment;

/**
 * Checks that the test library never silently replaces the server of a production application. SampleProjectsIT checks
 * the same with a real application.
 */
class EmbeddedServerAutoConfigurationTest {
    @Test
    void refusesToStartEmbeddedServerOutsideOfTests() {
        assertThatIllegalStateException()
                .isThrownBy(() -> EmbeddedServerAutoConfiguration.guard(new MockEnvironment(), false))
                .withMessageContaining("no test is running")
                .withMessageContaining("flom.test.embedded");
    }

    @Test
    void warnsWhenApplicationEnablesEmbeddedServerOutsideTests() {
        Logger logger = (Logger) LoggerFactory.getLogger(EmbeddedServerAutoConfiguration.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            EmbeddedServerAutoConfiguration.guard(
                    new MockEnvironment().withProperty("flom.test.embedded", "true"), false);
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list).singleElement().asString().contains("[WARN]", "do not exclude other instances");
    }

    @Test
    void detectsThatTestIsRunningEvenFromNonTestThread() {
        assertThat(CompletableFuture.supplyAsync(TestThreads::exist, work -> new Thread(work).start())
                        .join())
                .isTrue();
    }
}
