package example;

import io.flomd.client.FlomException;
import io.flomd.spring.Locked;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.stereotype.Service;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/**
 * Pages with and without a lock that share the database pool, background workers with a long wait, and queue consumers
 * with the default one.
 */
@RestController
class Pages {
    private final Items items;
    private final Stock stock;
    private final Worker worker;
    private final AtomicInteger consumed = new AtomicInteger();
    private final AtomicInteger messages = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();

    @Service
    static class Worker {
        @Locked(value = "/messages/#{#id}", waitFor = "5m")
        public void handle(long id, Runnable work) {
            work.run();
        }

        @Locked("/queue/#{#id}")
        public void handleQueued(int id) {}
    }

    Pages(Items items, Stock stock, Worker worker) {
        this.items = items;
        this.stock = stock;
        this.worker = worker;
    }

    @GetMapping("/catalog/{id}")
    String catalog(@PathVariable long id) {
        items.findById(id);
        return "ok";
    }

    @GetMapping("/order/{id}")
    Object order(@PathVariable long id) {
        items.findById(id);
        try {
            return stock.read(id, () -> "ok");
        } catch (FlomException e) {
            return e.getMessage();
        }
    }

    @GetMapping("/consume/{id}")
    String consume(@PathVariable long id) {
        new Thread(() -> worker.handle(id, consumed::incrementAndGet)).start();
        return "ok";
    }

    @GetMapping("/subscribe/{id}")
    String subscribe() {
        Executors.newSingleThreadScheduledExecutor()
                .scheduleWithFixedDelay(this::handleNext, 0, 250, TimeUnit.MILLISECONDS);
        return "ok";
    }

    private void handleNext() {
        try {
            worker.handleQueued(messages.incrementAndGet());
        } catch (FlomException e) {
            failed.incrementAndGet();
        }
    }

    @GetMapping("/failed/{id}")
    int failed() {
        return failed.get();
    }

    @GetMapping("/consumed/{id}")
    int consumed() {
        return consumed.get();
    }
}
