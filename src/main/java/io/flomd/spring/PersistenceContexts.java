package io.flomd.spring;

import jakarta.persistence.EntityManager;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Brings the thread's JPA persistence contexts up to date after a {@link Locked} method has acquired a lock, and warns
 * where that is impossible. A context may be older than the lock, because of open-in-view or the caller's transaction.
 * Thread-safe.
 */
final class PersistenceContexts {
    static final String SPRING_ORM = "org.springframework.orm.jpa.EntityManagerHolder";
    static final String HIBERNATE = "org.hibernate.engine.spi.SessionImplementor";

    private static final Logger LOG = LoggerFactory.getLogger(PersistenceContexts.class);

    private final boolean hasHibernate =
            ClassUtils.isPresent(HIBERNATE, getClass().getClassLoader());
    private final Set<Method> warned = ConcurrentHashMap.newKeySet();

    void refresh(Method method, @Nullable Object[] arguments) {
        for (Object resource :
                List.copyOf(TransactionSynchronizationManager.getResourceMap().values())) {
            String obstacle = resource instanceof EntityManagerHolder holder
                    ? refresh(holder.getEntityManager(), arguments)
                    : null;
            if (obstacle != null && warned.add(method)) {
                LOG.warn(
                        "@Locked on {} may see stale entities and overwrite the previous holder's changes, because {}. Read entities only inside the lock, or give the method its own transaction with REQUIRES_NEW and set spring.jpa.open-in-view=false",
                        method,
                        obstacle);
            }
        }
    }

    private @Nullable String refresh(EntityManager manager, @Nullable Object[] arguments) {
        try {
            return hasHibernate
                    ? StaleEntities.refresh(manager, arguments)
                    : "only Hibernate's entities can be refreshed";
        } catch (LinkageError e) {
            return "this version of Hibernate is not supported (" + e + ")";
        }
    }
}
