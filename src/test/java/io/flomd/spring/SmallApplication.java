package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.LockRequest;
import java.util.Map;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;

/** An application with one locked method. */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration({
    AopAutoConfiguration.class,
    FlomClientAutoConfiguration.class,
    FlomHealthAutoConfiguration.class,
    FlomLocksAutoConfiguration.class,
    FlomMetersAutoConfiguration.class,
    FlomRegistryAutoConfiguration.class,
    FlomShedLockAutoConfiguration.class
})
public class SmallApplication {
    /** Starts the application, calls its locked method, and returns whether the lock was held during the call. */
    public static boolean run(String server) throws InterruptedException {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource("test", Map.of("flom.client.server", server)));
            context.register(SmallApplication.class);
            context.refresh();
            return context.getBean(Job.class).run();
        }
    }

    @Bean
    Job job(FlomClient client) {
        return new Job(client);
    }

    /** A bean with a locked method. */
    public static class Job {
        private final FlomClient client;

        Job(FlomClient client) {
            this.client = client;
        }

        /** Returns whether the lock is held while this method runs. */
        @Locked("/job")
        public boolean run() throws InterruptedException {
            return client.tryAcquire(LockRequest.of("/job").notWaiting()).isEmpty();
        }
    }
}
