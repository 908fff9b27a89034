import io.flomd.client.*;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** An observer learns that a request waits for a server, and the request fails when the reconnect timeout ends. */
public class Outage {
    public static void main(String[] server) throws Exception {
        CompletableFuture<String> waiting = new CompletableFuture<>();
        ClientObserver observer = new ClientObserver() {
            @Override
            public void onWaitingForServer(String message) {
                waiting.complete(message);
            }

            @Override
            public void onUnconfirmedRelease(String message) {
                System.out.println("unconfirmed");
            }
        };
        // The socket reserves a port on which nothing listens.
        try (Socket unused = new Socket()) {
            unused.bind(new InetSocketAddress("127.0.0.1", 0));
            ClientSettings settings = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", unused.getLocalPort()))
                    .reconnectTimeout(Duration.ofSeconds(4))
                    .maxOutageWaiters(1)
                    .build();
            try (FlomClient client = new FlomClient(settings, observer)) {
                client.acquire(LockRequest.ofText("/outage"));
            } catch (ServerUnavailableException e) {
                System.out.println(settings.maxOutageWaiters() + " " + e.code() + " " + waiting.isDone());
            }
        }
    }
}
