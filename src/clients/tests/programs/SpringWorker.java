import io.flomd.spring.Locked;
import io.flomd.spring.LockedScope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** A job of FaultMatrixIT in a Spring Boot application. It works until the starter interrupts it. */
@EnableAutoConfiguration
public class SpringWorker {
    public static void main(String[] args) throws IOException, InterruptedException {
        // The configuration name keeps the application from reading the server's application.yml.
        String[] settings = {
            "--flom.client.server=" + args[0], "--spring.config.name=worker", "--spring.main.banner-mode=off"
        };
        try (var context = SpringApplication.run(SpringWorker.class, settings)) {
            // The test can hold the job back, so that it starts at a chosen moment in a running application.
            Path gate = Path.of(args[2] + ".gate");
            if (Files.exists(gate)) {
                System.out.println("booted");
            }
            while (Files.exists(gate)) {
                Thread.sleep(50);
            }
            context.getBean(SpringWorker.class).work(args[1].substring(1), Path.of(args[2]));
        }
    }

    @Locked(value = "/#{#p0}", waitFor = "10m")
    public void work(String name, Path file) throws IOException {
        Worker.work(file, LockedScope.token().orElseThrow(), () -> true);
    }
}
