import io.flomd.client.*;
import io.flomd.resource.LockMode;

/** Readers share a lock, writers do not. */
public class Modes {
    public static void main(String[] server) throws Exception {
        ClientSettings settings = ClientSettings.of(new ServerAddress.Tcp(server[0], Integer.parseInt(server[1])));
        try (FlomClient client = new FlomClient(settings); FlomClient other = new FlomClient(settings)) {
            LockRequest request = LockRequest.of("modes").notWaiting();
            HeldLock reader = client.acquire(request.withMode(LockMode.PR));
            other.acquire(request.withMode(LockMode.valueOf("PR"))).release();
            System.out.println(other.tryAcquire(request.withMode(LockMode.PW)).isPresent());
            System.out.println(LockMode.PR.isCompatibleWith(LockMode.CR) + " " + LockMode.ofCode(5).longName());
            reader.release();
        }
    }
}
