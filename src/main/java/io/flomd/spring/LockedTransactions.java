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

/** Listens to the application's transaction managers, to prevent commits that {@link ThreadLocks} forbids. */
final class LockedTransactions implements BeanPostProcessor {
    /** Number of the managers whose transactions belong to threads. */
    private final AtomicInteger managers = new AtomicInteger();

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ConfigurableTransactionManager manager) {
            boolean isOfThreads = bean instanceof PlatformTransactionManager;
            if (isOfThreads) {
                managers.incrementAndGet();
            }
            Listener listener = new Listener(isOfThreads);
            try {
                manager.addListener(listener);
            } catch (UnsupportedOperationException immutable) {
                List<TransactionExecutionListener> all = new ArrayList<>(manager.getTransactionExecutionListeners());
                all.add(listener);
                manager.setTransactionExecutionListeners(all);
            }
        }
        return bean;
    }

    private final class Listener implements TransactionExecutionListener {
        private final boolean isOfThreads;

        Listener(boolean isOfThreads) {
            this.isOfThreads = isOfThreads;
        }

        /** With one manager, a thread can write only in its current transaction, which needs no watch in advance. */
        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure == null && isOfThreads && managers.get() > 1 && transaction.isNewTransaction()) {
                TransactionWatch.onBegin();
            }
        }

        /** Runs after all synchronizations, which may still have called locked methods. A savepoint commits nothing. */
        @Override
        public void beforeCommit(TransactionExecution transaction) {
            if (transaction.isNewTransaction()) {
                TransactionWatch.requireHeld();
            }
        }
    }
}
