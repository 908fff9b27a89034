import io.flomd.client.*;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;

/** A scheduled job runs once for two clients, and a failed run is repeated only if the caller allows a retry. */
public class Scheduled {
    public static void main(String[] server) throws Exception {
        ServerAddress address = new ServerAddress.Tcp(server[0], Integer.parseInt(server[1]));
        ClientSettings settings = ClientSettings.builder(address).lease(Duration.ofSeconds(30)).build();
        ScheduledWork<RuntimeException> work = lock -> System.out.println("working " + lock.isHeld());
        try (FlomClient one = new FlomClient(settings); FlomClient other = new FlomClient(settings)) {
            OncePer monthly = OncePer.period("month@15").inZone(ZoneId.of("Europe/Rome")).overdueAfter(Duration.ofDays(40));
            System.out.println("period " + one.runOnce(LockRequest.of("/scheduled/monthly"), monthly, work));

            // Repeated calls name their run, because a period could end between them.
            LockRequest named = LockRequest.of("/scheduled/named");
            System.out.println("first " + one.runOnce(named, monthly.withRunId("batch-1"), work));
            System.out.println("same " + other.runOnce(named, monthly.withRunId("batch-1"), work));

            OncePer next = OncePer.runId("batch-2");
            try {
                one.runOnce(named, next, lock -> { throw new IOException("no input"); });
            } catch (IOException e) {
                System.out.println("thrown " + e.getMessage());
            }
            try {
                other.runOnce(named, next, work);
            } catch (JobFailedException e) {
                System.out.println("failed " + e.code());
            }
            System.out.println("retry " + other.runOnce(named, next.withRetries(1), work));
            System.out.println("after retry " + one.runOnce(named, next, work));
        }
        try (FlomClient plain = new FlomClient(ClientSettings.of(address))) {
            plain.runOnce(LockRequest.of("/scheduled/plain"), OncePer.period("day"), work);
        } catch (IllegalArgumentException e) {
            System.out.println("needs a lease");
        }
    }
}
