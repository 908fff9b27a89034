package io.flomd.spring.jpa;

import jakarta.persistence.EntityManager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;

/**
 * Refreshes the entities of a Hibernate session that others have changed. Clearing the session or opening another one
 * would be simpler, but would detach the caller's entities, so that later changes to them would be lost. JPA cannot
 * list a context's entities, so this class and its helpers use Hibernate's SPI.
 */
public final class StaleEntities {
    /** The number of comparisons after which a large session is compared only in part. A batch has quadratic cost. */
    static final int MAX_COMPARISONS = 100_000;

    /** The number of entities up to which a session is always compared. */
    static final int SMALL_SESSION = 100;

    private final EntityManager manager;
    private final SessionImplementor session;
    private final PersistenceContext context;
    private final boolean adopts;
    private final Consumer<String> obstacles;

    /**
     * Prepares one refresh.
     *
     * @param adopts whether new versions and deletions are adopted instead of being conflicts
     * @param obstacles receives each reason for which an entity may remain stale
     */
    public StaleEntities(EntityManager manager, boolean adopts, Consumer<String> obstacles) {
        this.manager = manager;
        this.session = (SessionImplementor) manager.getDelegate();
        this.context = session.getPersistenceContextInternal();
        this.adopts = adopts;
        this.obstacles = obstacles;
    }

    /**
     * Refreshes the session for a call with these arguments.
     *
     * @throws OptimisticLockingFailureException if any entity has a conflict, in which case none is refreshed
     */
    public void refresh(@Nullable Object[] arguments) {
        if (context.getNumberOfManagedEntities() == 0) {
            return;
        }
        if (context.isFlushing() || context.getCascadeLevel() > 0 || !context.isLoadFinished()) {
            obstacles.accept("it is called from an entity callback");
            return;
        }
        SessionWatch watch = SessionWatch.of(manager);
        List<LoadedEntity> stale = new EntityComparison(watch, obstacles).findStale(candidates(watch, arguments));
        stale.forEach(entity -> entity.requireNoConflict(adopts));
        CacheMode cacheMode = session.getCacheMode();
        session.setCacheMode(CacheMode.IGNORE);
        try {
            // The order or the hash codes of a collection may depend on the attributes of its elements.
            stale.forEach(entity -> entity.refreshAttributes(watch, adopts));
            stale.forEach(entity -> entity.refreshCollections(watch));
            stale.forEach(LoadedEntity::finish);
        } finally {
            session.setCacheMode(cacheMode);
        }
    }

    private List<Object> candidates(SessionWatch watch, @Nullable Object[] arguments) {
        int count = context.getNumberOfManagedEntities();
        if (count > SMALL_SESSION) {
            if (watch.comparisons >= MAX_COMPARISONS) {
                obstacles.accept("its persistence context has used up its " + MAX_COMPARISONS
                        + " comparisons, so only the entities that are passed as arguments or by ID are compared");
                return namedBy(arguments);
            }
            watch.comparisons += count;
        }
        return Arrays.stream(context.reentrantSafeEntityEntries())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the arguments, and the session's entities whose ID is one of them. */
    private List<Object> namedBy(@Nullable Object[] arguments) {
        List<Object> named = new ArrayList<>();
        Arrays.stream(arguments).flatMap(StaleEntities::members).forEach(argument -> {
            named.add(argument);
            session.getFactory().getMappingMetamodel().forEachEntityDescriptor(type -> {
                Object entity = type.getIdentifierType().getReturnedClass().isInstance(argument)
                        ? context.getEntity(session.generateEntityKey(argument, type))
                        : null;
                if (entity != null) {
                    named.add(entity);
                }
            });
        });
        return named;
    }

    /** Returns the elements of a collection, or the value itself, without proxies and without loading anything. */
    private static Stream<Object> members(@Nullable Object value) {
        if (value == null || !Hibernate.isInitialized(value)) {
            return Stream.empty();
        }
        Collection<?> all = value instanceof Map<?, ?> map
                ? map.values()
                : value instanceof Collection<?> elements ? elements : List.of(value);
        return all.stream()
                .filter(member -> member != null && Hibernate.isInitialized(member))
                .map(Hibernate::unproxy);
    }
}
