import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLostException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.ConcurrentHashMap;

/**
 * All Java clients of scenarios_of_releases.py. The argument is the server's port. A command is a line of words: the
 * client, a verb, a lock and a time in ms.
 */
public final class Applications {
    private static final Map<String, HeldLock> LOCKS = new ConcurrentHashMap<>();

    public static void main(String[] args) {
        ServerAddress server = ServerAddress.tcp("127.0.0.1", Integer.parseInt(args[0]));
        Map<String, FlomClient> clients = new HashMap<>();
        Scanner input = new Scanner(System.in);
        while (input.hasNext()) {
            FlomClient client = clients.computeIfAbsent(input.next(), name -> connect(server, name));
            String result;
            try {
                result = perform(client, input.next(), input.next(), Duration.ofMillis(input.nextLong()));
            } catch (LockLostException lost) {
                result = "lost";
            }
            System.out.println("{\"event\": \"answer\", \"result\": \"" + result + "\"}");
        }
    }

    private static FlomClient connect(ServerAddress server, String name) {
        Duration lease = name.startsWith("/leased-java") ? Duration.ofSeconds(30) : null;
        return new FlomClient(ClientSettings.builder(server).lease(lease).build());
    }

    private static String perform(FlomClient client, String verb, String name, Duration time) {
        switch (verb) {
            case "state" -> {
                HeldLock lock = LOCKS.get(name);
                return lock == null ? "none" : lock.isHeld() ? "held" : "lost";
            }
            case "request" -> {
                LockRequest plain = LockRequest.ofText(name);
                LockRequest request = time.isZero() ? plain : plain.keepFor(time);
                new Thread(() -> LOCKS.put(name, client.acquireUninterruptibly(request))).start();
            }
            case "release" -> LOCKS.remove(name).release();
            case "reserve" -> client.leave(time);
            case "close" -> client.close();
            default -> throw new IllegalArgumentException(verb);
        }
        return "done";
    }
}
