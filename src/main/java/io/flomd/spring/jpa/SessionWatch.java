package io.flomd.spring.jpa;

import jakarta.persistence.EntityManager;
import jakarta.persistence.OptimisticLockException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.hibernate.LockMode;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;

/**
 * The starter's state for one Hibernate session, which it updates and checks at each flush. It forgets an entity that
 * has left the session. Like the session, it is not thread-safe.
 */
public final class SessionWatch implements SessionEventListener {
    private static final long serialVersionUID = 1L;
    private static final String PROPERTY = "io.flomd.session-watch";

    /** A mutable value that a refresh has replaced, and to which the application may still refer. */
    private record Replaced(Object owner, String description, BooleanSupplier isChanged) {}

    final transient SessionImplementor session;
    private final transient List<Replaced> replaced = new ArrayList<>();
    private transient Set<Object> written = Set.of();
    private transient @Nullable Runnable afterFlush;
    private boolean remembersWrites;

    /** The comparisons that count toward {@link StaleEntities#MAX_COMPARISONS}. */
    long comparisons;

    private SessionWatch(SessionImplementor session) {
        this.session = session;
    }

    public static boolean supports(EntityManager manager) {
        return manager.getDelegate() instanceof SessionImplementor;
    }

    public static SessionWatch of(EntityManager manager) {
        if (manager.getProperties().get(PROPERTY) instanceof SessionWatch known) {
            return known;
        }
        SessionWatch watch = new SessionWatch((SessionImplementor) manager.getDelegate());
        watch.session.addEventListeners(watch);
        manager.setProperty(PROPERTY, watch);
        return watch;
    }

    /** Makes {@link #hasWritten} cover later transactions too. Hibernate forgets a write when its transaction ends. */
    public void rememberWrites() {
        remembersWrites = true;
    }

    /** Whether this session has inserted or updated the entity's row. */
    boolean hasWritten(Object entity, EntityEntry entry) {
        return entry.getLockMode() == LockMode.WRITE || written.contains(entity);
    }

    /** Makes a flush fail if the application has changed a replaced value, because Hibernate would drop that change. */
    void onReplaced(Object owner, String description, BooleanSupplier isChanged) {
        replaced.add(new Replaced(owner, description, isChanged));
    }

    /** Sets or removes the action that follows each flush. */
    public void afterFlush(@Nullable Runnable action) {
        afterFlush = action;
    }

    @Override
    public void flushStart() {
        replaced.removeIf(value -> !session.getPersistenceContextInternal().isEntryFor(value.owner));
        for (Replaced value : replaced) {
            if (value.isChanged.getAsBoolean()) {
                throw new OptimisticLockException(
                        "@Locked: " + value.description
                                + " was changed in the database before the lock was acquired, and the application then changed its outdated value; read it from the entity again after the lock is acquired");
            }
        }
    }

    @Override
    public void flushEnd(int entities, int collections) {
        if (remembersWrites) {
            Set<Object> all = Collections.newSetFromMap(new IdentityHashMap<>());
            for (Map.Entry<Object, EntityEntry> one :
                    session.getPersistenceContextInternal().reentrantSafeEntityEntries()) {
                if (hasWritten(one.getKey(), one.getValue())) {
                    all.add(one.getKey());
                }
            }
            written = all;
        }
        if (afterFlush != null) {
            afterFlush.run();
        }
    }
}
