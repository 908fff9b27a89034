package example;

import io.flomd.client.FlomException;
import io.flomd.spring.Locked;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.stereotype.Service;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Pages with and without a lock that share the database pool, and background workers with a long wait. */
@RestController
class Pages {
    private final Items items;
    private final Stock stock;
    private final Worker worker;
    private final AtomicInteger consumed = new AtomicInteger();

    @Service
    static class Worker {
        @Locked(value = "/messages/#{#id}", waitFor = "5m")
        public void handle(long id, Runnable work) {
            work.run();
        }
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

    @GetMapping("/consumed/{id}")
    int consumed() {
        return consumed.get();
    }
}
