package io.flomd.spring.jpa;

import io.flomd.spring.jpa.StoredState.Element;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.internal.EvictVisitor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CollectionType;
import org.hibernate.type.EntityType;
import org.hibernate.type.MapType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** A collection whose elements a session has read or written. */
record LoadedCollection(
        EntityValues values, CollectionType type, CollectionPersister role, PersistentCollection<?> collection) {
    /** Returns null if the value is not such a collection, and so cannot be stale. */
    static @Nullable LoadedCollection of(EntityValues values, Type type, @Nullable Object value) {
        if (!(type instanceof CollectionType collectionType)
                || !(value instanceof PersistentCollection<?> collection)
                || !collection.wasInitialized()) {
            return null;
        }
        CollectionEntry entry = values.session().getPersistenceContextInternal().getCollectionEntry(collection);
        CollectionPersister role = entry == null ? null : entry.getLoadedPersister();
        return role == null ? null : new LoadedCollection(values, collectionType, role, collection);
    }

    /**
     * Whether somebody else has changed the stored elements.
     *
     * @param isOwnWrite whether the session itself accounts for an entity that the collection has gained or lost. The
     *     row of a child can be written before or after the application updates the parent's collection.
     */
    boolean isStale(List<Element> stored, Predicate<Object> isOwnWrite) {
        List<Element> loaded = snapshot();
        if (role.isOneToMany() || role.isInverse()) {
            List<Object> moved = differences(unindexed(loaded), unindexed(stored)).stream()
                    .map(element -> Objects.requireNonNull(element.value()))
                    .toList();
            if (!moved.isEmpty()) {
                return !moved.stream().allMatch(isOwnWrite);
            }
        }
        return !differences(renumbered(loaded), renumbered(stored)).isEmpty();
    }

    /** Whether the application has changed the collection since the last flush. */
    boolean isPending() {
        return !differences(snapshot(), elements(collection)).isEmpty();
    }

    /** Whether {@link #reload} keeps pending changes, which it can if they only add and remove independent rows. */
    boolean isMergeable() {
        return role.isInverse() && !role.hasIndex();
    }

    /**
     * Removes the collection from the session, and returns an uninitialized successor. Changing it in place would break
     * a caller that is iterating over it.
     */
    Object evict(Object owner) {
        SessionImplementor session = values.session();
        Object key = Objects.requireNonNull(session.getPersistenceContextInternal()
                .getCollectionEntry(collection)
                .getLoadedKey());
        new EvictVisitor((EventSource) session, owner).evictCollection(collection, type);
        return type.getCollection(key, session, owner, false);
    }

    /** Loads the successor, and repeats the pending changes on it. */
    @SuppressWarnings("unchecked") // both collections have the same role
    void reload(Object successor) {
        ((PersistentCollection<?>) successor).forceInitialization();
        if (isMergeable()) {
            Collection<@Nullable Object> target = (Collection<@Nullable Object>) successor;
            List<Element> current = elements(collection);
            minus(snapshot(), current).forEach(removed -> target.remove(removed.value()));
            minus(minus(current, snapshot()), elements(target)).forEach(added -> target.add(added.value()));
        }
    }

    /** Returns a copy of the present elements, for {@link #differsFrom}. */
    List<Element> copy() {
        return elements(collection).stream()
                .map(element -> new Element(element.index(), values.copy(elementType(), element.value())))
                .toList();
    }

    boolean differsFrom(List<Element> copy) {
        return !differences(copy, elements(collection)).isEmpty();
    }

    private Type elementType() {
        return type.getElementType(values.session().getFactory());
    }

    private List<Element> snapshot() {
        return elements(Objects.<Object>requireNonNullElse(collection.getStoredSnapshot(), collection));
    }

    /** Lists a collection or its snapshot. The snapshot of a set is a map. Hibernate stores no null elements. */
    private List<Element> elements(Object container) {
        List<Element> all = new ArrayList<>();
        if (container instanceof Map<?, ?> map) {
            map.forEach((key, value) -> all.add(new Element(role.hasIndex() ? key : null, value)));
        } else {
            ((Collection<?>) container)
                    .forEach(value -> all.add(new Element(role.hasIndex() ? all.size() : null, value)));
        }
        all.removeIf(element -> element.value() == null);
        return all;
    }

    private static List<Element> unindexed(List<Element> elements) {
        return elements.stream()
                .map(element -> new Element(null, element.value()))
                .toList();
    }

    /** Numbers the elements of a list from zero, because the database may use another base. */
    private List<Element> renumbered(List<Element> elements) {
        if (!role.hasIndex() || type instanceof MapType) {
            return elements;
        }
        List<Element> sorted = elements.stream()
                .sorted(Comparator.comparingInt(
                        element -> element.index() instanceof Number n ? n.intValue() : Integer.MAX_VALUE))
                .toList();
        return IntStream.range(0, sorted.size())
                .mapToObj(i -> new Element(i, sorted.get(i).value()))
                .toList();
    }

    private List<Element> differences(List<Element> one, List<Element> other) {
        return Stream.concat(minus(one, other).stream(), minus(other, one).stream())
                .toList();
    }

    /** Returns the elements that have no counterpart among the others. Duplicates count separately. */
    private List<Element> minus(List<Element> elements, List<Element> others) {
        Type elementType = elementType();
        Map<Element, List<Element>> candidates = new HashMap<>();
        others.forEach(other -> candidates
                .computeIfAbsent(bucket(elementType, other), key -> new ArrayList<>())
                .add(other));
        List<Element> rest = new ArrayList<>();
        for (Element element : elements) {
            List<Element> similar = candidates.getOrDefault(bucket(elementType, element), List.of());
            IntStream.range(0, similar.size())
                    .filter(i -> values.areSame(
                            elementType, element.value(), similar.get(i).value()))
                    .findFirst()
                    .ifPresentOrElse(similar::remove, () -> rest.add(element));
        }
        return rest;
    }

    /** Returns a hash key that counterparts share. Most types of value have no reliable one. */
    private Element bucket(Type elementType, Element element) {
        Object value = element.value();
        if (elementType instanceof EntityType association) {
            EntityKey key = values.keyOf(association, value);
            return new Element(element.index(), key);
        }
        boolean isPlain = elementType instanceof BasicType<?> basic
                && basic.getValueConverter() == null
                && (value instanceof String || value instanceof Long || value instanceof Integer);
        return new Element(element.index(), isPlain ? value : null);
    }
}
