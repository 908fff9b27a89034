import io.flomd.client.*;
import java.time.Duration;

/** Jobs run under the key of a reservation, and another client releases the reservation with that key. */
public class Reservations {
    public static void main(String[] server) throws Exception {
        ServerAddress address = new ServerAddress.Tcp(server[0], Integer.parseInt(server[1]));
        String key;
        try (FlomClient first = new FlomClient(ClientSettings.builder(address).lease(Duration.ofSeconds(30)).build())) {
            first.acquire(LockRequest.of("/reserved"));
            key = first.leave(Duration.ofMinutes(5));
        }
        try (FlomClient client = new FlomClient(ClientSettings.of(address)); FlomClient other = new FlomClient(ClientSettings.of(address))) {
            LockRequest database = LockRequest.of("/reserved/db");
            System.out.println(client.tryAcquire(database.notWaiting()).isPresent());
            HeldLock job = client.acquire(database.underKey(key));
            System.out.println(job.isHeld() + " " + other.tryAcquire(database.underKey(key).notWaiting()).isPresent());
            job.release();

            HeldLock outside = client.acquire(LockRequest.of("/unreserved").underKeyIfHeld(key));
            System.out.println(outside.isHeld());
            outside.release();

            System.out.println(client.release(key));
            other.acquire(database).release();
        }
    }
}
