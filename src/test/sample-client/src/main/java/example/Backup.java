package example;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import java.time.Duration;

/** Acquires a lock from the server at the given host and port, and prints the result. */
public final class Backup {
    private Backup() {}

    public static void main(String[] args) throws InterruptedException {
        ServerAddress server = new ServerAddress.Tcp(args[0], Integer.parseInt(args[1]));
        LockRequest backup = LockRequest.ofText("backup.tar");
        try (FlomClient client = new FlomClient(ClientSettings.of(server));
                HeldLock lock = client.acquire(backup.waitingAtMost(Duration.ofSeconds(30)))) {
            System.out.println("locked, token " + lock.token().orElseThrow());
            System.out.println(
                    "again: " + client.tryAcquire(backup.notWaiting()).isPresent());
        }
    }
}
