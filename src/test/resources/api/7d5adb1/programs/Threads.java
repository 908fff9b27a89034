import io.flomd.client.*;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** A thread may lock again what it holds; of threads that wait for each other one is refused; interrupted ones may go on. */
public class Threads {
    public static void main(String[] server) throws Exception {
        ServerAddress address = new ServerAddress.Tcp(server[0], Integer.parseInt(server[1]));
        try (FlomClient client = new FlomClient(ClientSettings.builder(address).program("Threads").build());
                FlomClient other = new FlomClient(ClientSettings.of(address))) {
            FlomLock lock = client.lock("threads");
            lock.lock();
            FlomLock again = client.lock(LockRequest.ofText("threads"));
            System.out.println(again.tryLock() + " " + lock.equals(again));
            lock.onLost(loss -> System.out.println("lost " + loss.kind()));
            lock.unlock();
            System.out.println(lock.isHeld());
            try {
                other.acquire(LockRequest.ofText("threads").notWaiting());
            } catch (LockNotAcquiredException e) {
                System.out.println(e.reason() + " " + e.resource() + " " + e.holder().contains("Threads"));
            }
            again.unlock();
            System.out.println(lock.isHeld());

            System.out.println(deadlocks(client.lock("one"), client.lock("two")));

            LockRequest mine = LockRequest.ofText("mine").ownedByThread();
            Thread.currentThread().interrupt();
            HeldLock held = client.acquireUninterruptibly(mine);
            boolean isFree = other.tryAcquireUninterruptibly(mine.waitingAtMost(Duration.ofMillis(50))).isPresent();
            System.out.println(mine.isOwnedByThread() + " " + held.isHeld() + " " + isFree + " " + Thread.interrupted());
        }
    }

    /** How many of two threads, which lock both in different order, are refused for the deadlock. */
    private static int deadlocks(FlomLock one, FlomLock two) throws Exception {
        CyclicBarrier both = new CyclicBarrier(2);
        ExecutorService threads = Executors.newFixedThreadPool(2);
        int refused = 0;
        for (Future<Boolean> result : threads.invokeAll(List.of(refused(one, two, both), refused(two, one, both)))) {
            refused += result.get() ? 1 : 0;
        }
        threads.shutdown();
        return refused;
    }

    private static Callable<Boolean> refused(FlomLock first, FlomLock second, CyclicBarrier both) {
        return () -> {
            first.lock();
            try {
                both.await();
                second.lock();
                second.unlock();
                return false;
            } catch (DeadlockException e) {
                return true;
            } finally {
                first.unlock();
            }
        };
    }
}
