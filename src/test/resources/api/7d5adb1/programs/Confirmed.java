import io.flomd.client.*;
import java.time.Duration;

/** A client with or without crash detection has a keep time confirmed, and another one recognizes the conflict. */
public class Confirmed {
    public static void main(String[] server) throws Exception {
        ServerAddress address = new ServerAddress.Tcp(server[0], Integer.parseInt(server[1]));
        for (boolean detection : new boolean[] {true, false}) {
            ClientSettings settings = ClientSettings.builder(address).lease(Duration.ofSeconds(30)).crashDetection(detection).build();
            LockRequest request = LockRequest.of("/confirmed/" + detection);
            try (FlomClient client = new FlomClient(settings); HeldLock lock = client.acquire(request)) {
                System.out.println(settings.crashDetection() + " " + lock.tryKeepFor(Duration.ofMinutes(5)) + " " + lock.timeToStop());
            }
            try (FlomClient other = new FlomClient(ClientSettings.of(address))) {
                other.acquire(request.notWaiting());
            } catch (LockNotAcquiredException e) {
                System.out.println(e.code() + " " + e.isConflict());
            }
        }
    }
}
