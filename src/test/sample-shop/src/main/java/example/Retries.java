package example;

import io.flomd.spring.LockedScope;
import io.github.resilience4j.spring6.retry.configure.RetryConfiguration;
import io.github.resilience4j.spring6.retry.configure.RetryConfigurationProperties;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.retry.support.RetryTemplate;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Requests whose first attempt fails, and whose second attempt commits a payment and then loses its lock. */
@RestController
@Import({RetryConfiguration.class, RetryConfigurationProperties.class})
class Retries {
    private final Payments payments;
    private final JdbcTemplate database;
    private final TransactionTemplate transactions;

    Retries(Payments payments, JdbcTemplate database, TransactionTemplate transactions) {
        this.payments = payments;
        this.database = database;
        this.transactions = transactions;
    }

    @PostMapping("/pay/{library}/{id}")
    String pay(@PathVariable String library, @PathVariable long id) {
        AtomicInteger attempts = new AtomicInteger();
        Runnable work = () -> attempt(attempts.incrementAndGet(), id);
        try {
            switch (library) {
                case "spring-retry" -> {
                    return payments.payWithSpringRetry(work);
                }
                case "template" ->
                    new RetryTemplate().execute(context -> {
                        payments.pay(work);
                        return null;
                    });
                case "resilience4j" -> payments.payWithResilience4j(work);
                case "resilience4j-caller" -> payments.callWithResilience4j(() -> payments.pay(work));
                default -> throw new IllegalArgumentException(library);
            }
            return "paid";
        } catch (RuntimeException e) {
            return e.toString();
        }
    }

    private void attempt(int number, long id) {
        if (number == 1) {
            throw new IllegalStateException("try again");
        }
        transactions.executeWithoutResult(
                status -> database.update("update item set stock = stock - 1 where id = ?", id));
        database.update("update item set token = -1 where id = ?", id);
        while (number == 2 && LockedScope.isHeld()) {
            Thread.yield();
        }
    }
}
