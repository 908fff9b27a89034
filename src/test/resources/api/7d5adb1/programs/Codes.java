import io.flomd.client.*;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.wire.ReturnCode;

/** What is held says its name and mode, and a failure its code in FLoM's numbers. */
public class Codes {
    public static void main(String[] server) throws Exception {
        ClientSettings settings = ClientSettings.of(new ServerAddress.Tcp(server[0], Integer.parseInt(server[1])));
        try (FlomClient client = new FlomClient(settings); FlomClient other = new FlomClient(settings)) {
            HeldLock lock = client.acquire(LockRequest.of(ResourceName.of("/codes/one")).withMode(LockMode.EX));
            ResourceName name = lock.resource();
            LockMode mode = lock.mode();
            System.out.println(name.text() + " " + mode);
            try {
                other.acquire(LockRequest.of("/codes").notWaiting());
            } catch (FlomException e) {
                ReturnCode code = e.code();
                System.out.println(code + " " + code.code());
            }
        }
        System.out.println(new FlomException(ReturnCode.NETWORK_TIMEOUT, "made by a program").code().text());
    }
}
