import io.flomd.client.*;
import io.flomd.resource.LockMode;
import java.time.Duration;

/** A request for several locks has a hold time and a group, a lock is downgraded, and another is taken beside it. */
public class Compound {
    public static void main(String[] server) throws Exception {
        ServerAddress address = new ServerAddress.Tcp(server[0], Integer.parseInt(server[1]));
        ClientSettings settings = ClientSettings.builder(address).lease(Duration.ofSeconds(30)).build();
        try (FlomClient client = new FlomClient(settings); FlomClient other = new FlomClient(ClientSettings.of(address))) {
            LockRequest both = LockRequest.of("/source").and(LockRequest.of("/target"))
                    .holdFor(Duration.ofMinutes(2)).keepFor(Duration.ofMinutes(1)).withGroup("transfers");
            System.out.println(both.holdMillis() + " " + both.keepMillis() + " " + both.group());
            client.acquire(both).release();
            System.out.println(other.tryAcquire(LockRequest.of("/target").notWaiting()).isPresent());

            LockRequest read = LockRequest.of("/index").withMode(LockMode.PR);
            HeldLock writer = client.acquire(LockRequest.of("/index").ownedByThread());
            System.out.println(other.tryAcquire(read.notWaiting()).isPresent());
            writer.downgrade(LockMode.PR);
            other.acquire(read).release();
            System.out.println(writer.mode() + " " + writer.isHeld());

            HeldLock page = client.acquire(LockRequest.of("/index/page").ownedByThread().beside(writer));
            System.out.println(page.isHeld());
            page.release();
            writer.release();
        }
    }
}
