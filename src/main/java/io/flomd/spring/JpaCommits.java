package io.flomd.spring;

import io.flomd.client.LockLostException;
import io.flomd.spring.jpa.SessionWatch;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;

/**
 * Checks a transaction's locks again after JPA has sent its statements, which happens inside the commit.
 *
 * <p>With Hibernate, the check follows the commit's own flush. An additional flush would ignore the flush mode, run
 * callbacks and version increments twice for some entities, and fail with other exceptions. Thread-safe.
 */
final class JpaCommits implements TransactionExecutionListener {
    private final boolean isJpaManager;
    private final Map<TransactionExecution, Commit> commits = Collections.synchronizedMap(new WeakHashMap<>());

    /** A commit in progress that depends on locks. */
    private static final class Commit {
        final List<SessionWatch> sessions = new ArrayList<>(1);

        @Nullable
        LockLostException loss;

        void check(Runnable locks) {
            try {
                locks.run();
            } catch (LockLostException e) {
                loss = e;
                // After any other type of exception, Spring would report the outcome as unknown. Hibernate 6.6
                // would replace this exception with its cause, so it has none.
                throw new PersistenceException(e.getMessage());
            }
        }
    }

    JpaCommits(Object manager) {
        this.isJpaManager = manager instanceof JpaTransactionManager;
    }

    /** A session that exists already outlives the transaction, so a later locked call must know what it has written. */
    @Override
    public void beforeBegin(TransactionExecution transaction) {
        if (!transaction.isReadOnly()) {
            for (EntityManager manager : PersistenceContexts.ofThread()) {
                if (PersistenceContexts.isHibernate(manager)) {
                    SessionWatch.of(manager).rememberWrites();
                }
            }
        }
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
        if (transaction.isNewTransaction() && !transaction.isReadOnly()) {
            TransactionWatch.commitCheck().ifPresent(locks -> checkAfterFlush(transaction, locks));
        }
    }

    private void checkAfterFlush(TransactionExecution transaction, Runnable locks) {
        Commit commit = new Commit();
        commits.put(transaction, commit);
        for (EntityManager manager : PersistenceContexts.ofThread()) {
            if (PersistenceContexts.isHibernate(manager)) {
                SessionWatch session = SessionWatch.of(manager);
                session.afterFlush(() -> commit.check(locks));
                commit.sessions.add(session);
            }
        }
        if (commit.sessions.isEmpty() && isJpaManager && transaction instanceof TransactionStatus status) {
            status.flush();
            locks.run();
        }
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
        end(transaction, failure != null);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
        end(transaction, true);
    }

    /** Throws the loss that has prevented the commit, in place of the exceptions in which JPA and Spring wrap it. */
    private void end(TransactionExecution transaction, boolean hasFailed) {
        Commit commit = commits.remove(transaction);
        if (commit == null) {
            return;
        }
        for (SessionWatch session : commit.sessions) {
            session.afterFlush(null);
        }
        if (hasFailed && commit.loss != null) {
            throw commit.loss;
        }
    }
}
