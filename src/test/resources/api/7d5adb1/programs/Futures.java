import io.flomd.client.*;
import java.util.concurrent.*;

/** Asynchronous work runs under a lock, which is released when the work completes or fails. */
public class Futures {
    public static void main(String[] server) throws Exception {
        ServerAddress address = new ServerAddress.Tcp(server[0], Integer.parseInt(server[1]));
        LockRequest request = LockRequest.ofText("asynchronous work");
        try (FlomClient client = new FlomClient(ClientSettings.of(address)); FlomClient other = new FlomClient(ClientSettings.of(address))) {
            System.out.println(client.runAsync(request, HeldLock::isHeld).get());
            Executor worker = task -> new Thread(task, "worker").start();
            System.out.println(client.runAsync(request, lock -> Thread.currentThread().getName(), worker).get());

            CountDownLatch started = new CountDownLatch(1);
            CompletableFuture<String> work = new CompletableFuture<>();
            CompletableFuture<String> result = client.composeAsync(request, lock -> {
                started.countDown();
                return work;
            });
            started.await();
            System.out.println(other.tryAcquire(request.notWaiting()).isPresent());
            work.complete("finished");
            System.out.println(result.get());

            try {
                client.runAsync(request, lock -> {
                    throw new IllegalStateException("the work failed");
                }).get();
            } catch (ExecutionException e) {
                System.out.println(e.getCause());
            }
            other.acquire(request).release();
        }
    }
}
