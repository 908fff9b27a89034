package example;

import io.flomd.client.FlomClient;
import io.flomd.embedded.EmbeddedServerAutoConfiguration;
import io.flomd.spring.Locked;
import io.flomd.spring.LockedScope;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.stereotype.Component;

/** Prints the module of each library, and runs a locked method against the embedded server. */
@SpringBootApplication
public class Application {
    public static void main(String[] args) {
        try (ConfigurableApplicationContext context = SpringApplication.run(Application.class, args)) {
            System.out.println(FlomClient.class.getModule());
            System.out.println(Locked.class.getModule());
            System.out.println(EmbeddedServerAutoConfiguration.class.getModule());
            System.out.println("locked " + context.getBean(Job.class).holdsLock());
        }
    }

    /** A bean with a locked method. */
    @Component
    public static class Job {
        @Locked("job")
        public boolean holdsLock() {
            return LockedScope.isHeld();
        }
    }
}
