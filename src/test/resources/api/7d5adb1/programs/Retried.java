import io.flomd.client.*;
import java.time.Duration;

/** The second attempt at a failed run begins only after the time between attempts. */
public class Retried {
    public static void main(String[] server) throws Exception {
        ServerAddress address = new ServerAddress.Tcp(server[0], Integer.parseInt(server[1]));
        ClientSettings settings = ClientSettings.builder(address).lease(Duration.ofSeconds(30)).build();
        LockRequest request = LockRequest.ofText("/retried");
        OncePer run = OncePer.period("daily").withRunId("import-1").withRetries(1, Duration.ofSeconds(1));
        try (FlomClient one = new FlomClient(settings); FlomClient other = new FlomClient(settings)) {
            long start = System.nanoTime();
            try {
                one.runOnce(request, run, lock -> { throw new IllegalStateException("no input"); });
            } catch (IllegalStateException e) {
                System.out.println("thrown " + e.getMessage());
            }
            System.out.println("retry " + other.runOnce(request, run, lock -> {
                System.out.println("delayed " + (System.nanoTime() - start > Duration.ofMillis(900).toNanos()));
            }));
        }
    }
}
