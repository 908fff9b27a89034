package example;

import io.flomd.client.LockLostException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A shop that reads an item before it locks it, as most controllers do. */
@SpringBootApplication
@EnableRetry
@RestController
public class Shop {
    private final Items items;
    private final Stock stock;

    Shop(Items items, Stock stock) {
        this.items = items;
        this.stock = stock;
    }

    public static void main(String[] args) {
        SpringApplication.run(Shop.class, args);
    }

    @PostMapping("/create/{id}")
    public void create(@PathVariable long id) {
        Item item = new Item();
        item.id = id;
        item.stock = 1000;
        items.save(item);
    }

    @PostMapping("/sell/{id}")
    public String sell(@PathVariable long id) {
        items.findById(id).orElseThrow();
        stock.sell(id);
        return "sold";
    }

    @PostMapping("/sell-fenced/{id}")
    @Retryable(retryFor = LockLostException.class, backoff = @Backoff(1))
    public String sellFenced(@PathVariable long id) {
        items.findById(id).orElseThrow();
        stock.sellFenced(id);
        return "sold";
    }
}
