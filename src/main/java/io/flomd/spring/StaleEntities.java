package io.flomd.spring;

import jakarta.persistence.EntityManager;
import jakarta.persistence.FlushModeType;
import jakarta.persistence.PersistenceException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CascadingActions;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;

/**
 * Refreshes the entities of a Hibernate session whose rows have changed, and keeps the caller's pending changes.
 * Clearing the session or opening another one would be simpler, but would detach the caller's entities, so that later
 * changes to them would be lost. JPA cannot list a context's entities, so this class uses Hibernate's SPI.
 */
final class StaleEntities {
    /**
     * Maximum number of entities that are checked during one session. Without it, a batch would have quadratic cost.
     */
    static final int MAX_CHECKS = 2000;

    private static final String CHECKS = "io.flomd.checked-entities";

    private record Attribute(Type type, @Nullable Object value) {}

    private final SessionImplementor session;
    private final EntityManager manager;
    private final PersistenceContext context;

    private StaleEntities(SessionImplementor session) {
        this.session = session;
        this.manager = session;
        this.context = session.getPersistenceContextInternal();
    }

    /**
     * Returns null if all entities are up to date now, or otherwise the reason.
     *
     * @throws OptimisticLockingFailureException if a refresh would discard a pending change
     */
    static @Nullable String refresh(EntityManager manager, @Nullable Object[] arguments) {
        if (!(manager.getDelegate() instanceof SessionImplementor session)) {
            return "only Hibernate's entities can be refreshed";
        }
        try {
            return new StaleEntities(session).refreshAll(arguments);
        } catch (PersistenceException e) {
            if (session.isTransactionInProgress()) {
                throw e;
            }
            // PostgreSQL, for example, reads large objects only in a transaction.
            return "they could not be read outside a transaction (" + e.getMessage() + ")";
        }
    }

    private @Nullable String refreshAll(@Nullable Object[] arguments) {
        int count = context.getNumberOfManagedEntities();
        if (count == 0) {
            return null;
        }
        int checks = count + (Integer) manager.getProperties().getOrDefault(CHECKS, 0);
        if (checks > MAX_CHECKS) {
            Arrays.stream(arguments)
                    .flatMap(argument -> members(argument).stream())
                    .forEach(this::refreshArgument);
            return "at most " + MAX_CHECKS
                    + " entities are checked for one persistence context, and after that only those that are passed as arguments or by ID";
        }
        manager.setProperty(CHECKS, checks);
        for (Map.Entry<Object, EntityEntry> entry : context.reentrantSafeEntityEntries()) {
            refreshIfStale(entry.getKey());
        }
        return null;
    }

    private void refreshArgument(Object argument) {
        refreshIfStale(argument);
        session.getFactory().getMappingMetamodel().forEachEntityDescriptor(type -> {
            if (type.getIdentifierType().getReturnedClass().isInstance(argument)) {
                refreshIfStale(context.getEntity(session.generateEntityKey(argument, type)));
            }
        });
    }

    private void refreshIfStale(@Nullable Object entity) {
        EntityEntry entry = entity == null ? null : context.getEntry(entity);
        if (entity == null || entry == null || !isStored(entry)) {
            return;
        }
        EntityPersister type = entry.getPersister();
        Object[] values = type.getValues(entity);
        BitSet pending = pendingAttributes(entity, entry);
        BitSet changed = new BitSet();
        boolean isDeleted = false;
        // Nobody else can change a row that this transaction has written.
        if (entry.getLockMode() != LockMode.WRITE) {
            Object[] row = type.getDatabaseSnapshot(entry.getId(), session);
            isDeleted = row == null;
            if (row != null) {
                changed = changedAttributes(
                        entity, type, row, Objects.requireNonNullElse(entry.getLoadedState(), values));
            }
        }
        if (!isDeleted
                && changed.isEmpty()
                && flatten(type.getPropertyTypes(), values).noneMatch(this::isStaleCollection)) {
            return;
        }

        boolean isWholeRowChanged = isDeleted || (type.isVersioned() && !changed.isEmpty());
        if ((isWholeRowChanged ? !pending.isEmpty() : pending.intersects(changed))
                || hasPendingDependents(entity, type, Collections.newSetFromMap(new IdentityHashMap<>()))) {
            throw new OptimisticLockingFailureException(
                    "@Locked: " + entry.getEntityName() + " with ID " + entry.getId()
                            + " was changed both by the caller and in the database before the lock was acquired, so the method was not run; change the entity only inside the lock");
        }
        if (isDeleted) {
            manager.detach(entity);
        } else {
            manager.refresh(entity);
            pending.stream().forEach(attribute -> type.setValue(entity, attribute, values[attribute]));
        }
    }

    private BitSet changedAttributes(Object entity, EntityPersister type, Object[] row, Object[] loaded) {
        BitSet changed = bits(type.findModified(row, loaded, entity, session));
        for (int i = 0; i < loaded.length; i++) {
            Type attribute = type.getPropertyTypes()[i];
            // Hibernate's snapshot omits embedded objects.
            if (attribute.isComponentType() && !attribute.isAnyType() && type.getPropertyUpdateability()[i]) {
                List<Object> stored =
                        select("o." + type.getPropertyNames()[i] + " from " + type.getEntityName() + " o", entity);
                changed.set(i, stored.isEmpty() || attribute.isDirty(loaded[i], stored.get(0), session));
            }
        }
        return changed;
    }

    /** Reads a part of the entity {@code o} without flushing. */
    private List<Object> select(String query, Object entity) {
        return manager.createQuery("select " + query + " where o = :entity", Object.class)
                .setParameter("entity", entity)
                .setFlushMode(FlushModeType.COMMIT)
                .getResultList();
    }

    private boolean isStaleCollection(Attribute attribute) {
        if (!(attribute.value instanceof PersistentCollection<?> collection)
                || !collection.wasInitialized()
                || collection.getRole() == null) {
            return false;
        }
        CollectionPersister role =
                session.getFactory().getMappingMetamodel().getCollectionDescriptor(collection.getRole());
        String owner = role.getOwnerEntityPersister().getEntityName();
        List<Object> stored = members(select(
                "e from " + owner + " o join o" + role.getRole().substring(owner.length()) + " e",
                collection.getOwner()));
        List<Object> loaded = members(Objects.requireNonNullElse(collection.getStoredSnapshot(), collection));
        Type element = ((CollectionType) attribute.type).getElementType(session.getFactory());
        return stored.size() != loaded.size()
                || !stored.stream().allMatch(one -> loaded.stream().anyMatch(other -> element.isSame(one, other)));
    }

    /**
     * Whether a refresh would discard a change to one of the entity's collections, or to an entity to which it
     * cascades.
     */
    private boolean hasPendingDependents(Object entity, EntityPersister type, Set<Object> seen) {
        seen.add(entity);
        Object[] values = type.getValues(entity);
        for (int i = 0; i < values.length; i++) {
            boolean cascades = type.getPropertyCascadeStyles()[i].doCascade(CascadingActions.REFRESH);
            for (Attribute attribute :
                    flatten(type.getPropertyTypes()[i], values[i]).toList()) {
                Object value = attribute.value;
                if (isDirtyCollection(value)
                        || (cascades && members(value).stream().anyMatch(member -> isPending(member, seen)))) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isPending(Object entity, Set<Object> seen) {
        EntityEntry entry = context.getEntry(entity);
        return entry != null
                && !seen.contains(entity)
                && (!isStored(entry)
                        || !pendingAttributes(entity, entry).isEmpty()
                        || hasPendingDependents(entity, entry.getPersister(), seen));
    }

    private boolean isDirtyCollection(@Nullable Object value) {
        if (!(value instanceof PersistentCollection<?> collection)) {
            return false;
        }
        CollectionPersister role = collection.getRole() == null
                ? null
                : session.getFactory().getMappingMetamodel().getCollectionDescriptor(collection.getRole());
        return role == null
                || collection.isDirty()
                || (collection.wasInitialized()
                        && collection.getStoredSnapshot() != null
                        && !collection.equalsSnapshot(role));
    }

    private BitSet pendingAttributes(Object entity, EntityEntry entry) {
        Object[] loaded = entry.getLoadedState();
        if (loaded == null) {
            return new BitSet();
        }
        EntityPersister type = entry.getPersister();
        Object[] values = type.getValues(entity);
        BitSet pending = bits(type.findDirty(values, loaded, entity, session));
        for (int i = 0; i < values.length; i++) {
            // Hibernate does not count a replaced collection or the inverse side of an association as dirty.
            if (type.getPropertyTypes()[i].isAssociationType() && values[i] != loaded[i]) {
                pending.set(i);
            }
        }
        return pending;
    }

    private static boolean isStored(EntityEntry entry) {
        return entry.isExistsInDatabase()
                && (entry.getStatus() == Status.MANAGED || entry.getStatus() == Status.READ_ONLY);
    }

    /** Returns the values of attributes, with those of embedded objects in their place. */
    private static Stream<Attribute> flatten(Type[] types, Object[] values) {
        return IntStream.range(0, values.length).boxed().flatMap(i -> flatten(types[i], values[i]));
    }

    private static Stream<Attribute> flatten(Type type, @Nullable Object value) {
        return value != null && type instanceof CompositeType embedded && !type.isAnyType()
                ? flatten(embedded.getSubtypes(), embedded.getPropertyValues(value))
                : Stream.of(new Attribute(type, value));
    }

    /** Returns the elements of a collection, or the value itself, without proxies and without loading anything. */
    private static List<Object> members(@Nullable Object value) {
        if (value == null || !Hibernate.isInitialized(value)) {
            return List.of();
        }
        Collection<?> all = value instanceof Map<?, ?> map
                ? map.values()
                : value instanceof Collection<?> elements ? elements : List.of(value);
        return all.stream()
                .filter(member -> member != null && Hibernate.isInitialized(member))
                .map(Hibernate::unproxy)
                .toList();
    }

    private static BitSet bits(int @Nullable [] positions) {
        BitSet bits = new BitSet();
        if (positions != null) {
            Arrays.stream(positions).forEach(bits::set);
        }
        return bits;
    }
}
