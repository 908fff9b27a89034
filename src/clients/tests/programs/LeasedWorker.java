import io.flomd.client.ClientSettings;
import io.flomd.client.ClientToken;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Like {@link Worker}, but with a lease, and with a token if the environment names an authority. */
public final class LeasedWorker {
    public static void main(String[] args) throws IOException, InterruptedException {
        String authority = System.getenv("FLOM_CA_FILE");
        ClientSettings.Builder settings = ClientSettings.builder(ServerAddress.tcp(args[0], 28015))
                .lease(Duration.ofSeconds(30))
                .clientToken(authority == null ? null : ClientToken.of(Path.of(authority), System.getenv("FLOM_TOKEN")));
        if (Boolean.parseBoolean(System.getenv("FLOM_CLIENT_CRASHDETECTION"))) {
            settings.crashDetection(true);
        }
        try (FlomClient client = new FlomClient(settings.build());
                HeldLock lock = client.acquire(LockRequest.ofText(args[1]))) {
            Worker.work(Path.of(args[2]), lock.token().orElseThrow(), lock::isHeld);
        }
    }
}
