package io.flomd.spring;

import io.flomd.spring.jpa.SessionWatch;
import io.flomd.spring.jpa.StaleEntities;
import jakarta.persistence.EntityManager;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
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
    static final String JPA = "jakarta.persistence.EntityManager";
    static final String HIBERNATE = "org.hibernate.engine.spi.SessionImplementor";

    private static final Logger LOG = LoggerFactory.getLogger(PersistenceContexts.class);
    private static final boolean HAS_HIBERNATE =
            ClassUtils.isPresent(HIBERNATE, PersistenceContexts.class.getClassLoader());

    private record Warning(Method method, String obstacle) {}

    private final JpaRefresh defaultMode;
    private final Set<Warning> warned = ConcurrentHashMap.newKeySet();

    /** Reads its one property itself, because an application with its own client need not bind the others. */
    PersistenceContexts(Environment environment) {
        this.defaultMode = Binder.get(environment)
                .bind(FlomClientProperties.PREFIX + ".jpa-refresh", JpaRefresh.class)
                .orElseGet(() -> JpaRefresh.SAFE);
    }

    /** Returns the open entity managers that are bound to the current thread. */
    static List<EntityManager> ofThread() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .filter(EntityManagerHolder.class::isInstance)
                .flatMap(holder -> managerOf((EntityManagerHolder) holder))
                .filter(EntityManager::isOpen)
                .toList();
    }

    /** The holder of a stateless session has no entity manager, and Spring 7.0 has no public test for that. */
    private static Stream<EntityManager> managerOf(EntityManagerHolder holder) {
        try {
            return Stream.of(holder.getEntityManager());
        } catch (IllegalStateException none) {
            return Stream.empty();
        }
    }

    static boolean isHibernate(EntityManager manager) {
        return HAS_HIBERNATE && SessionWatch.supports(manager);
    }

    /**
     * Refreshes the contexts, unless earlier calls have done so for all locks of this call.
     *
     * @param choice the method's own mode, or null for the application's
     */
    void refresh(ThreadLocks.Call call, @Nullable JpaRefresh choice, Method method, @Nullable Object[] arguments) {
        if (!call.needsRefresh()) {
            return;
        }
        JpaRefresh mode = choice == null ? defaultMode : choice;
        if (mode == JpaRefresh.OFF) {
            call.onRefreshSkipped();
            return;
        }
        Consumer<String> obstacles = obstacle -> warn(method, obstacle);
        for (EntityManager manager : ofThread()) {
            try {
                if (isHibernate(manager)) {
                    new StaleEntities(manager, mode == JpaRefresh.ADOPT, obstacles).refresh(arguments);
                } else {
                    obstacles.accept("only Hibernate's entities can be refreshed");
                }
            } catch (LinkageError e) {
                obstacles.accept("this version of Hibernate is not supported (" + e + ")");
            }
        }
    }

    private void warn(Method method, String obstacle) {
        if (warned.add(new Warning(method, obstacle))) {
            LOG.warn(
                    "@Locked on {} may see stale entities and overwrite the previous holder's changes, because {}. Read entities only inside the lock, or give the method its own transaction with REQUIRES_NEW and set spring.jpa.open-in-view=false",
                    method,
                    obstacle);
        }
    }
}
