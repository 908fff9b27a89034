import io.flomd.client.*;
import java.time.Duration;

/** The builder takes every setting, and has defaults for those that are omitted. */
public class Settings {
    public static void main(String[] server) throws Exception {
        ServerAddress address = new ServerAddress.Tcp(server[0], Integer.parseInt(server[1]));
        ClientSettings built = ClientSettings.builder(address)
                .networkInterface(null)
                .discovery(new DiscoverySettings(3, Duration.ofMillis(500), 1))
                .keepalive(new Keepalive(20, 5, 3))
                .connectTimeout(Duration.ofSeconds(20))
                .answerTimeout(Duration.ofSeconds(20))
                .closeTimeout(Duration.ofSeconds(2))
                .maxIdleConnections(2)
                .maxLocksPerConnection(10)
                .tls(null)
                .traceparent(() -> null)
                .peerId("a-machine")
                .withoutTokens()
                .nodeTimeout(Duration.ofSeconds(20))
                .reconnectTimeout(Duration.ofMinutes(1))
                .heartbeat(Duration.ofSeconds(10))
                .lease(null)
                .program("Settings")
                .task(null)
                .tryTimeout(Duration.ofSeconds(20))
                .maxOutageWaiters(5)
                .build();
        for (ClientSettings settings : new ClientSettings[] {built, ClientSettings.builder(address).peerId("a-machine").build()}) {
            try (FlomClient client = new FlomClient(settings); HeldLock lock = client.acquire(LockRequest.of("settings"))) {
                System.out.println(lock.isHeld() + " " + lock.token().isPresent() + " " + settings.peerId() + " " + settings.maxIdleConnections());
            }
        }
    }
}
