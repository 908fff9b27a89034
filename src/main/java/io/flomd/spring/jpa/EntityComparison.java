package io.flomd.spring.jpa;

import io.flomd.spring.jpa.StoredState.Element;
import jakarta.persistence.PersistenceException;
import java.sql.Blob;
import java.sql.Clob;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CollectionType;
import org.hibernate.type.EntityType;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what others have changed in a session's entities, without changing them. It sends one query for each entity
 * type, and one for each collection attribute that is loaded. An instance serves one comparison.
 */
final class EntityComparison {
    private final SessionWatch watch;
    private final PersistenceContext context;
    private final EntityValues values;
    private final Consumer<String> obstacles;
    private final IdentityHashMap<Object, LoadedEntity> byInstance = new IdentityHashMap<>();

    /**
     * Prepares a comparison.
     *
     * @param obstacles receives the reason for each thing that cannot be compared
     */
    EntityComparison(SessionWatch watch, Consumer<String> obstacles) {
        this.watch = watch;
        this.context = watch.session.getPersistenceContextInternal();
        this.values = new EntityValues(watch.session);
        this.obstacles = obstacles;
    }

    /** Returns those of the candidates that are stale entities. */
    List<LoadedEntity> findStale(Collection<Object> candidates) {
        Map<EntityPersister, List<EntityAttribute>> attributes = new HashMap<>();
        Map<EntityPersister, List<LoadedEntity>> byType = new LinkedHashMap<>();
        for (Object instance : candidates) {
            EntityEntry entry = context.getEntry(instance);
            if (entry != null
                    && isStored(entry)
                    && Hibernate.isInitialized(instance)
                    && !byInstance.containsKey(instance)) {
                LoadedEntity entity = new LoadedEntity(
                        values,
                        instance,
                        entry,
                        attributes.computeIfAbsent(entry.getPersister(), EntityAttribute::allOf));
                byInstance.put(instance, entity);
                byType.computeIfAbsent(entry.getPersister(), type -> new ArrayList<>())
                        .add(entity);
            }
        }
        // Who has changed an inverse association follows from the rows at its other end, so all rows come first.
        byType.forEach((type, entities) -> attempt(type, () -> compareRows(type, entities)));
        byInstance.values().forEach(this::ignoreOwnInverseAssociations);
        byType.forEach((type, entities) -> attempt(type, () -> compareCollections(type, entities)));
        return byType.values().stream()
                .flatMap(List::stream)
                .filter(LoadedEntity::isStale)
                .toList();
    }

    /**
     * Reports a failed query as an obstacle, unless it has ruined the transaction. Hibernate cannot select every
     * mapping, and PostgreSQL reads large objects only in a transaction.
     */
    private void attempt(EntityPersister type, Runnable comparison) {
        try {
            comparison.run();
        } catch (RuntimeException e) {
            if (watch.session.isTransactionInProgress()
                    && (e instanceof PersistenceException
                            || watch.session.accessTransaction().getRollbackOnly())) {
                throw e;
            }
            obstacles.accept("the query for " + type.getEntityName() + " failed with "
                    + e.getClass().getName());
        }
    }

    private static boolean isStored(EntityEntry entry) {
        return entry.isExistsInDatabase()
                && (entry.getStatus() == Status.MANAGED || entry.getStatus() == Status.READ_ONLY);
    }

    private void compareRows(EntityPersister type, List<LoadedEntity> entities) {
        List<EntityAttribute> columns = entities.get(0).attributes.stream()
                .filter(one -> entities.stream().anyMatch(entity -> mayHaveChanged(entity, one)) && isColumn(type, one))
                .toList();
        if (columns.isEmpty() && entities.stream().allMatch(EntityComparison::isWhollyWritten)) {
            return;
        }
        Map<EntityKey, List<@Nullable Object>> rows = new StoredState(values, type).rows(columns, ids(entities));
        for (LoadedEntity entity : entities) {
            List<@Nullable Object> row = rows.get(entity.entry.getEntityKey());
            if (row == null) {
                compareSnapshot(entity, columns);
                continue;
            }
            for (int i = 0; i < columns.size(); i++) {
                compare(entity, columns.get(i), row.get(i));
            }
        }
    }

    /** Handles a row that the query has not found. It is deleted, or a filter hides it from all but this lookup. */
    private void compareSnapshot(LoadedEntity entity, List<EntityAttribute> columns) {
        if (isWhollyWritten(entity)) {
            entity.isHidden = true;
            return;
        }
        Object[] row = entity.entry.getPersister().getDatabaseSnapshot(entity.entry.getId(), watch.session);
        entity.isDeleted = row == null;
        if (row != null) {
            entity.isHidden = true;
            obstacles.accept("a filter hides an instance of " + entity.entry.getEntityName()
                    + " from queries, so only its basic attributes are compared");
            columns.stream()
                    .filter(one -> one.parent() == null && one.type() instanceof BasicType<?>)
                    .forEach(one -> compare(entity, one, one.get(row)));
        }
    }

    private boolean isColumn(EntityPersister type, EntityAttribute attribute) {
        Class<?> javaType = attribute.type().getReturnedClass();
        if (Blob.class.isAssignableFrom(javaType)
                || Clob.class.isAssignableFrom(javaType)
                || (attribute.type() instanceof CollectionType collection && collection.isArrayType())) {
            reportIncomparable(type, attribute);
            return false;
        }
        return !attribute.type().isCollectionType();
    }

    private static boolean mayHaveChanged(LoadedEntity entity, EntityAttribute attribute) {
        return attribute.isFetchedIn(entity.loaded) && (isInverse(attribute) || !isWhollyWritten(entity));
    }

    /** Whether this transaction has written all columns of the row, after which nobody else can change them. */
    private static boolean isWhollyWritten(LoadedEntity entity) {
        EntityPersister type = entity.entry.getPersister();
        return entity.entry.getLockMode() == LockMode.WRITE
                && (type.isVersioned()
                        || (type.getPropertySpaces().length == 1
                                && !type.getMappedClass().isAnnotationPresent(DynamicUpdate.class)));
    }

    private void compare(LoadedEntity entity, EntityAttribute attribute, @Nullable Object stored) {
        if (!mayHaveChanged(entity, attribute)) {
            return;
        }
        boolean hasParent = attribute.isIn(entity.loaded);
        Object loaded = hasParent ? attribute.get(entity.loaded) : null;
        if (values.areSame(attribute.type(), loaded, stored)) {
            return;
        }
        // A value differs from its own copy if it lacks equals() and its converter encrypts it, for example.
        if (hasParent
                && !(stored == null && hasHiddenTarget(entity, attribute))
                && values.areSame(attribute.type(), loaded, values.copy(attribute.type(), loaded))) {
            entity.changed.put(attribute, stored);
        } else {
            reportIncomparable(entity.entry.getPersister(), attribute);
        }
    }

    /** Whether a foreign key is set although the query's join, which applies filters, has found no target. */
    private boolean hasHiddenTarget(LoadedEntity entity, EntityAttribute attribute) {
        if (!attribute.type().isEntityType() || isInverse(attribute)) {
            return false;
        }
        Object[] row = entity.entry.getPersister().getDatabaseSnapshot(entity.entry.getId(), watch.session);
        return row == null || attribute.parent() != null || attribute.get(row) != null;
    }

    private void reportIncomparable(EntityPersister type, EntityAttribute attribute) {
        obstacles.accept("the attribute '" + attribute.path() + "' of " + type.getEntityName() + " cannot be compared");
    }

    /** Whether the attribute is a one-to-one association that has no column in the entity's own row. */
    private static boolean isInverse(EntityAttribute attribute) {
        return attribute.type() instanceof EntityType association && association.isOneToOne();
    }

    private void ignoreOwnInverseAssociations(LoadedEntity entity) {
        entity.changed
                .entrySet()
                .removeIf(change -> isInverse(change.getKey())
                        && Stream.of(change.getKey().get(entity.loaded), change.getValue())
                                .filter(Objects::nonNull)
                                .allMatch(this::isOwnWrite));
    }

    private void compareCollections(EntityPersister type, List<LoadedEntity> entities) {
        for (EntityAttribute attribute : entities.get(0).attributes) {
            List<LoadedEntity> owners = entities.stream()
                    .filter(entity -> !entity.isHidden && entity.collection(attribute) != null)
                    .toList();
            if (owners.isEmpty()) {
                continue;
            }
            Map<EntityKey, List<Element>> stored = new StoredState(values, type).elements(attribute, ids(owners));
            for (LoadedEntity owner : owners) {
                LoadedCollection collection = Objects.requireNonNull(owner.collection(attribute));
                if (!collection.isStale(stored.getOrDefault(owner.entry.getEntityKey(), List.of()), this::isOwnWrite)) {
                    continue;
                }
                if (collection.differsFrom(collection.copy())) {
                    reportIncomparable(type, attribute);
                } else {
                    owner.staleCollections.put(attribute, collection);
                }
            }
        }
    }

    /**
     * Whether the session was the last to insert, update or remove an entity.
     *
     * @param reference the key of a stored entity, or an instance or proxy to which a loaded entity refers
     */
    private boolean isOwnWrite(Object reference) {
        Object instance = reference instanceof EntityKey key ? context.getEntity(key) : reference;
        if (instance == null || !Hibernate.isInitialized(instance)) {
            return false;
        }
        instance = Hibernate.unproxy(instance);
        EntityEntry entry = context.getEntry(instance);
        LoadedEntity compared = byInstance.get(instance);
        return entry == null
                || !isStored(entry)
                || (watch.hasWritten(instance, entry) && (compared == null || !compared.isRowChanged()));
    }

    private static List<Object> ids(List<LoadedEntity> entities) {
        return entities.stream().map(entity -> entity.entry.getId()).toList();
    }
}
