import io.flomd.client.*;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/** A lock is used as those of java.util.concurrent. */
public class Views {
    public static void main(String[] server) throws Exception {
        ClientSettings settings = ClientSettings.of(new ServerAddress.Tcp(server[0], Integer.parseInt(server[1])));
        try (FlomClient client = new FlomClient(settings); FlomClient other = new FlomClient(settings)) {
            Lock lock = client.lock("views");
            Lock same = other.lock(LockRequest.of("views"));
            lock.lock();
            System.out.println(same.tryLock() + " " + same.tryLock(50, TimeUnit.MILLISECONDS));
            lock.unlock();
            same.lockInterruptibly();
            same.unlock();
            try {
                same.unlock();
            } catch (IllegalMonitorStateException e) {
                System.out.println("not held");
            }
        }
    }
}
