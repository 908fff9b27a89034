import io.flomd.client.*;

/** An observer sees what goes over the network. */
public class Observed implements ClientObserver {
    private int connected;
    private int sent;

    @Override
    public void onConnected(String server) {
        connected++;
    }

    @Override
    public void onSent(String message) {
        sent++;
    }

    public static void main(String[] server) throws Exception {
        Observed seen = new Observed();
        ClientSettings settings = ClientSettings.of(new ServerAddress.Tcp(server[0], Integer.parseInt(server[1])));
        try (FlomClient client = new FlomClient(settings, seen)) {
            client.connect();
            client.acquire(LockRequest.of("observed")).release();
            client.acquire(LockRequest.of("observed")).release();
        }
        System.out.println(seen.connected + " " + (seen.sent >= 4));
    }
}
