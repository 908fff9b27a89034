package example;

import io.flomd.spring.Locked;
import io.flomd.spring.LockedScope;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.Retryable;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;

@Service
class Stock {
    record Sold() {}

    private final Items items;
    private final ApplicationEventPublisher events;

    Stock(Items items, ApplicationEventPublisher events) {
        this.items = items;
        this.events = events;
    }

    @Locked(value = "/items/#{#id}", waitFor = "2m")
    @Transactional
    public void sell(long id) {
        items.findById(id).orElseThrow().stock--;
    }

    @Locked(value = "/items/#{#id}", waitFor = "2m")
    @Transactional
    public void sellFenced(long id) {
        if (items.sellFenced(id, LockedScope.token().orElseThrow()) == 0) {
            throw new IllegalStateException("a later holder has written");
        }
        events.publishEvent(new Sold());
    }

    /** Takes as long as a mail server would. */
    @TransactionalEventListener
    public void sendReceipt(Sold sold) {
        LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
    }

    @Locked("/items/#{#id}")
    @Transactional
    public Object read(long id, Supplier<Object> reader) {
        return reader.get();
    }

    @Retryable(backoff = @Backoff(1))
    @Locked("/retried")
    public void failTwice(List<Long> tokens) {
        tokens.add(LockedScope.token().orElseThrow());
        if (tokens.size() < 3) {
            throw new IllegalStateException("try again");
        }
    }
}
