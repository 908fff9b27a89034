import io.flomd.client.*;
import java.time.Duration;

/** Each reason for which a lock is not acquired. */
public class Failures {
    public static void main(String[] server) throws Exception {
        ClientSettings settings = ClientSettings.of(new ServerAddress.Tcp(server[0], Integer.parseInt(server[1])));
        try (FlomClient client = new FlomClient(settings); FlomClient other = new FlomClient(settings)) {
            client.acquire(LockRequest.of("failures"));
            LockRequest request = LockRequest.of("failures");
            for (LockRequest asked : new LockRequest[] {
                request.notWaiting(),
                request.waitingAtMost(Duration.ofMillis(50)),
                LockRequest.of("nowhere").withoutCreation().notWaiting(),
                LockRequest.of("failures[2]").withQuantity(3)
            }) {
                try {
                    other.acquire(asked);
                } catch (LockNotAcquiredException e) {
                    System.out.println(
                            switch (e.reason()) {
                                case BUSY -> "busy";
                                case TIMEOUT -> "timeout";
                                case CANNOT_WAIT -> "cannot wait";
                                case IMPOSSIBLE -> "impossible";
                                case INVALID_NAME, OTHER -> "other";
                            });
                }
            }
        }
    }
}
