package example;

import io.flomd.spring.Locked;
import io.flomd.spring.LockedScope;
import io.github.resilience4j.retry.annotation.Retry;
import org.springframework.retry.annotation.Recover;
import org.springframework.retry.annotation.Retryable;
import org.springframework.stereotype.Service;

/** Locked methods with the annotations of the retry libraries. */
@Service
class Payments {
    @Locked("/payments")
    public void pay(Runnable work) {
        work.run();
    }

    @Retryable
    @Locked("/payments")
    public String payWithSpringRetry(Runnable work) {
        work.run();
        return "paid";
    }

    @Recover
    @Locked("/payments")
    public String recover(RuntimeException failure) {
        return LockedScope.isHeld() ? failure.toString() : "recovered without the lock";
    }

    @Retry(name = "payments")
    @Locked("/payments")
    public void payWithResilience4j(Runnable work) {
        work.run();
    }

    @Retry(name = "payments")
    public void callWithResilience4j(Runnable work) {
        work.run();
    }
}
