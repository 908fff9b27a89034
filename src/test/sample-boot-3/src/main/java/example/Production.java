package example;

import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.SpringApplication;

/** Starts the application with the jar for tests on its class path, as a wrong dependency scope would. */
public class Production {
    public static void main(String[] args) {
        System.setProperty("spring.docker.compose.enabled", "false");
        try {
            SpringApplication.run(AllLocks.class, args).close();
            System.out.println("refused false");
        } catch (BeanCreationException e) {
            System.out.println(
                    "refused " + e.getMostSpecificCause().getMessage().contains("no test is running"));
        }
    }
}
