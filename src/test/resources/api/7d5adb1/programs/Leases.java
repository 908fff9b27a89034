import io.flomd.client.*;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Locks of a lease end by themselves, get more time, and stay closed to others after their release. */
public class Leases {
    public static void main(String[] server) throws Exception {
        ServerAddress address = new ServerAddress.Tcp(server[0], Integer.parseInt(server[1]));
        ClientSettings settings = ClientSettings.builder(address).lease(Duration.ofSeconds(30)).build();
        try (FlomClient client = new FlomClient(settings); FlomClient other = new FlomClient(ClientSettings.of(address))) {
            System.out.println(client.leaseLeft().isPresent());
            HeldLock hanging = client.acquire(LockRequest.ofText("hanging").holdFor(Duration.ofMillis(100)));
            CompletableFuture<LockLoss> lost = new CompletableFuture<>();
            hanging.onLost(lost::complete);
            System.out.println(client.leaseLeft().isPresent() + " " + lost.get().kind() + " " + hanging.isHeld());
            other.acquire(LockRequest.ofText("hanging")).release();

            HeldLock extended = client.acquire(LockRequest.ofText("extended").holdFor(Duration.ofMinutes(1)));
            extended.extend(Duration.ofMinutes(2));
            extended.release();
            other.acquire(LockRequest.ofText("extended")).release();

            LockRequest daily = LockRequest.ofText("daily").keepFor(Duration.ofMinutes(1));
            System.out.println(daily.keepMillis() + " " + daily.holdFor(Duration.ofMinutes(2)).holdMillis());
            client.acquire(daily).release();
            HeldLock hourly = client.acquire(LockRequest.ofText("hourly"));
            hourly.keepFor(Duration.ofMinutes(1));
            hourly.release();
            for (String kept : new String[] {"daily", "hourly"}) {
                System.out.println(other.tryAcquire(LockRequest.ofText(kept).waitingAtMost(Duration.ofMillis(500))).isPresent());
            }
            try {
                hourly.keepFor(Duration.ofMinutes(1));
            } catch (IllegalStateException e) {
                System.out.println("released");
            }
        }
        try (FlomClient client = new FlomClient(ClientSettings.of(address))) {
            client.acquire(LockRequest.ofText("daily").keepFor(Duration.ofMinutes(1)));
        } catch (IllegalArgumentException e) {
            System.out.println("no lease");
        }
    }
}
