package io.flomd.embedded;

import io.flomd.client.ServerAddress;
import io.flomd.spring.FlomConnectionDetails;
import java.net.InetAddress;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.test.context.event.BeforeTestMethodEvent;

/**
 * Starts a lock service for each application context of a test, so that tests do not share locks.
 *
 * <p>Internal: public only for Spring Boot. Applications may refer to this class to exclude it, or to order their own
 * auto-configurations relative to it.
 */
@AutoConfiguration
@ConditionalOnBooleanProperty(name = "flom.test.embedded", matchIfMissing = true)
@ConditionalOnMissingBean(FlomConnectionDetails.class)
public class EmbeddedServerAutoConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedServerAutoConfiguration.class);

    /**
     * Checks that a test is running. This bean is never lazy, so a production application that has this library on its
     * class path by mistake fails at startup.
     */
    @Bean
    @Lazy(false)
    static InitializingBean flomEmbeddedGuard(Environment environment) {
        return () -> guard(environment, TestThreads.exist());
    }

    /**
     * @throws IllegalStateException if no test is running and the application has not enabled the embedded server
     *     explicitly
     */
    static void guard(Environment environment, boolean isTest) {
        if (isTest) {
            return;
        } else if (!environment.containsProperty("flom.test.embedded")) {
            throw new IllegalStateException(
                    "flomd-spring-boot-test is on the class path, but no test is running. It would"
                            + " replace flom.client.server, so each instance would have its own locks. Give the dependency"
                            + " test scope, or set flom.test.embedded to false (use the server) or true (use local locks)");
        }
        LOG.warn("flom.test.embedded is true: this application ignores flom.client.server, and its locks do not exclude"
                + " other instances. Never use this in production.");
    }

    @Bean
    static ServerCloser flomEmbeddedServerCloser() {
        return new ServerCloser();
    }

    @Bean(destroyMethod = "")
    @Lazy
    @DependsOn("flomEmbeddedGuard")
    EmbeddedServer flomEmbeddedServer(Environment environment, ServerCloser closer) {
        Binder binder = Binder.get(environment);
        return closer.closeLast(new EmbeddedServer(
                binder.bind("flom.test.lease.min-ttl", Duration.class).orElse(EmbeddedServer.DEFAULT_MIN_TTL),
                binder.bind("flom.test.lease.max-ttl", Duration.class).orElse(EmbeddedServer.DEFAULT_MAX_TTL),
                binder.bind("flom.test.lease.max-hold", Duration.class).orElse(EmbeddedServer.DEFAULT_MAX_HOLD)));
    }

    @Bean
    FlomTestJobs flomTestJobs(ServerCloser closer) {
        return new FlomTestJobs(closer::server);
    }

    /** Tests share a cached context, so one test's run would otherwise make the next test skip the job. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(BeforeTestMethodEvent.class)
    static class JobsOfEachTest {
        @Bean
        ApplicationListener<BeforeTestMethodEvent> flomTestJobReset(FlomTestJobs jobs) {
            return event -> jobs.forgetAll();
        }
    }

    @Bean
    @Lazy
    FlomConnectionDetails flomEmbeddedConnectionDetails(EmbeddedServer server) {
        return new FlomConnectionDetails() {
            @Override
            public ServerAddress server() {
                return new ServerAddress.Tcp(InetAddress.getLoopbackAddress().getHostAddress(), server.port());
            }

            @Override
            public boolean allowsTls() {
                return false;
            }
        };
    }
}
