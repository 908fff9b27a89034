package io.flomd.spring;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/** Rolls back a transaction that began in a {@link Locked} method, if the method has lost its lock. */
final class LockedTransactions implements BeanPostProcessor, TransactionExecutionListener {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ConfigurableTransactionManager manager) {
            manager.addListener(this);
        }
        return bean;
    }

    /** @throws io.flomd.client.LockLostException if the lock was lost, to prevent the commit */
    @Override
    public void beforeCommit(TransactionExecution transaction) {
        LockedScope.requireHeld();
    }
}
