import io.flomd.client.*;
import java.time.Duration;

/** A client leaves its locks, and another one releases them with the key. */
public class HandedOver {
    public static void main(String[] server) throws Exception {
        ServerAddress address = new ServerAddress.Tcp(server[0], Integer.parseInt(server[1]));
        ClientSettings settings = ClientSettings.builder(address).lease(Duration.ofSeconds(30)).build();
        LockRequest request = LockRequest.ofText("handed over");
        String key;
        try (FlomClient first = new FlomClient(settings)) {
            first.acquire(request);
            key = first.leave(Duration.ofMinutes(5));
        }
        try (FlomClient second = new FlomClient(ClientSettings.of(address))) {
            System.out.println(second.tryAcquire(request.notWaiting()).isPresent());
            System.out.println(second.release(key) + " " + second.release(key));
            second.acquire(request).release();
            try {
                second.leave(Duration.ofMinutes(5));
            } catch (IllegalStateException e) {
                System.out.println("nothing to leave");
            }
        }
    }
}
