import io.flomd.client.*;
import io.flomd.resource.ResourceName;

/** Names are made before they are locked. */
public class Names {
    public static void main(String[] server) throws Exception {
        ResourceName name = ResourceName.of("names[5]");
        System.out.println(name + " " + name.type().word() + " " + name.capacity() + " " + name.equals(ResourceName.ofBytes(name.toBytes())));
        try (FlomClient client = new FlomClient(ClientSettings.of(new ServerAddress.Tcp(server[0], Integer.parseInt(server[1]))))) {
            HeldLock three = client.acquire(LockRequest.of(name).withQuantity(3));
            System.out.println(client.tryAcquire(LockRequest.of(name).withQuantity(3).notWaiting()).isPresent());
            three.close();
        }
        try {
            LockRequest.of("[");
        } catch (IllegalArgumentException e) {
            System.out.println("refused");
        }
    }
}
