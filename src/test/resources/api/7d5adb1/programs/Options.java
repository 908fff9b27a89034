import io.flomd.client.*;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Requests have a priority, a reason or an element, name several locks, or run under another lock. */
public class Options {
    public static void main(String[] server) throws Exception {
        ServerAddress address = new ServerAddress.Tcp(server[0], Integer.parseInt(server[1]));
        try (FlomClient client = new FlomClient(ClientSettings.of(address)); FlomClient other = new FlomClient(ClientSettings.of(address))) {
            LockRequest urgent = LockRequest.ofText("urgent").withPriority(5).withReason("a hotfix").withGroup("deploys");
            System.out.println(urgent.priority() + " " + urgent.reason() + " " + urgent.group());
            HeldLock held = client.acquireAsync(urgent).get();
            System.out.println(other.holder(LockRequest.ofText("urgent")).isPresent());
            held.release();

            LockRequest both = LockRequest.of("/accounts/1").and(LockRequest.of("/ledger/2"));
            HeldLock several = client.acquire(both);
            System.out.println(both.parts().size() + " " + several.parts().size() + " " + several.isHeld());
            System.out.println(other.tryAcquire(LockRequest.of("/ledger/2").waitingAtMost(Duration.ofMillis(200))).isPresent());
            several.release();
            other.acquire(both).release();

            HeldLock machine = client.acquire(LockRequest.of("left.middle.right").withElement("middle"));
            System.out.println(machine.elements());
            machine.release();

            HeldLock reservation = client.acquire(LockRequest.of("/stage"));
            HeldLock job = other.acquire(LockRequest.of("/stage/db").under(reservation));
            System.out.println(job.isHeld());
            job.release();
            reservation.release();

            FlomReadWriteLock catalog = client.readWriteLock("catalog");
            catalog.readLock().lock();
            FlomReadWriteLock same = other.readWriteLock("catalog");
            System.out.println(same.writeLock().tryLock(200, TimeUnit.MILLISECONDS) + " " + same.readLock().tryLock());
            same.readLock().unlock();
            catalog.readLock().unlock();
        }
    }
}
