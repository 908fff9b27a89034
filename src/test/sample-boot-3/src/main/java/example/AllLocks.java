package example;

import io.flomd.spring.Locked;
import io.flomd.spring.LockedScope;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** Uses each kind of lock that the starter offers, and prints the results. */
@SpringBootApplication
public class AllLocks {
    private static final CountDownLatch LEADS = new CountDownLatch(1);

    public static void main(String[] args) throws Exception {
        ApplicationContext context = SpringApplication.run(AllLocks.class, args);
        System.out.println("method " + context.getBean(Job.class).isLocked());
        System.out.println("transaction "
                + context.getBean(TransactionTemplate.class).execute(status -> {
                    Job locked = context.getBean(Job.class);
                    // Only a method that joins this transaction keeps its lock until the transaction completes.
                    return locked.inNewTransaction() != locked.inNewTransaction()
                            && locked.inSameTransaction() == locked.inSameTransaction();
                }));
        LockConfiguration job = new LockConfiguration(Instant.now(), "job", Duration.ofMinutes(1), Duration.ZERO);
        context.getBean(LockProvider.class).lock(job).orElseThrow().unlock();
        System.out.println("ShedLock true");
        Lock lock = context.getBean(LockRegistry.class).obtain("key");
        System.out.println("registry " + lock.tryLock());
        lock.unlock();
        LEADS.await();
        System.out.println("leader true");
        // The indicator has a different type in each version of Spring Boot.
        Object indicator = context.getBean("flomHealthIndicator");
        Method health = indicator.getClass().getMethod("health");
        health.setAccessible(true);
        System.out.println("health " + health.invoke(indicator).toString().startsWith("UP"));
        SpringApplication.exit(context);
    }

    @EventListener
    void onGranted(OnGrantedEvent event) {
        LEADS.countDown();
    }

    @Bean
    Job job() {
        return new Job();
    }

    /** A bean with a locked method. */
    public static class Job {
        @Locked("job")
        public boolean isLocked() {
            return LockedScope.isHeld();
        }

        @Locked("new")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public long inNewTransaction() {
            return LockedScope.token().orElseThrow();
        }

        @Locked("same")
        @Transactional
        public long inSameTransaction() {
            return LockedScope.token().orElseThrow();
        }
    }
}
