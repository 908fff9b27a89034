package io.flomd.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.util.ClassUtils;

/**
 * Adds a listener to each of the application's transaction managers. The listener prevents a commit after a lock was
 * lost. {@link ThreadLocks} has the exact rules.
 */
final class LockedTransactions implements BeanPostProcessor {
    /** The number of transaction managers that bind transactions to threads, which excludes reactive ones. */
    private final AtomicInteger managers = new AtomicInteger();

    /** Whether the classes that use Spring's JPA support can be loaded. */
    static boolean hasJpa() {
        ClassLoader loader = LockedTransactions.class.getClassLoader();
        return ClassUtils.isPresent(PersistenceContexts.SPRING_ORM, loader)
                && ClassUtils.isPresent(PersistenceContexts.JPA, loader);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ConfigurableTransactionManager manager) {
            boolean isThreadBound = bean instanceof PlatformTransactionManager;
            if (isThreadBound) {
                managers.incrementAndGet();
            }
            add(manager, new Listener(isThreadBound));
            if (isThreadBound && hasJpa()) {
                add(manager, new JpaCommits(bean));
            }
        }
        return bean;
    }

    private static void add(ConfigurableTransactionManager manager, TransactionExecutionListener listener) {
        try {
            manager.addListener(listener);
        } catch (UnsupportedOperationException immutable) {
            List<TransactionExecutionListener> all = new ArrayList<>(manager.getTransactionExecutionListeners());
            all.add(listener);
            manager.setTransactionExecutionListeners(all);
        }
    }

    private final class Listener implements TransactionExecutionListener {
        private final boolean isThreadBound;

        Listener(boolean isThreadBound) {
            this.isThreadBound = isThreadBound;
        }

        /**
         * Starts to track a new transaction if the application has several transaction managers. With a single manager
         * this is unnecessary, because a thread can write only in its current transaction, which can be looked up at
         * any time.
         */
        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure == null && isThreadBound && managers.get() > 1 && transaction.isNewTransaction()) {
                TransactionWatch.onBegin();
            }
        }

        /**
         * Checks the locks after all synchronizations have run, because transaction synchronizations may call locked
         * methods too. Releasing a savepoint commits nothing, so it is not checked.
         */
        @Override
        public void beforeCommit(TransactionExecution transaction) {
            if (transaction.isNewTransaction()) {
                TransactionWatch.commitCheck().ifPresent(Runnable::run);
            }
        }
    }
}
