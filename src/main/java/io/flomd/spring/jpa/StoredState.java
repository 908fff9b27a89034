package io.flomd.spring.jpa;

import jakarta.persistence.EntityManager;
import jakarta.persistence.FlushModeType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.EntityType;
import org.hibernate.type.MapType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Reads what the database stores for entities of one type. The queries select values instead of entities, so they run
 * no callbacks and load no eager associations. They do not flush. An associated entity is returned as its key.
 */
record StoredState(EntityValues values, EntityPersister type) {
    /** The number of ID columns in one query. SQL Server allows 2,100 parameters, and Hibernate may pad the list. */
    private static final int MAX_PARAMETERS = 1000;

    /** An element of a collection, with its position or map key if the database stores one. */
    record Element(@Nullable Object index, @Nullable Object value) {}

    /** Returns the values of the attributes, in their order, for each row that a query finds. */
    Map<EntityKey, List<@Nullable Object>> rows(List<EntityAttribute> attributes, List<Object> ids) {
        StringBuilder columns = new StringBuilder();
        StringBuilder joins = new StringBuilder();
        for (int i = 0; i < attributes.size(); i++) {
            String path = "o." + attributes.get(i).path();
            if (attributes.get(i).type().isEntityType()) {
                joins.append(" left join " + path + " j" + i);
                columns.append(", id(j" + i + ")");
            } else {
                columns.append(", " + path);
            }
        }
        Map<EntityKey, List<@Nullable Object>> rows = new HashMap<>();
        for (Object[] row : select(columns.toString(), joins.toString(), ids)) {
            List<@Nullable Object> stored = new ArrayList<>();
            for (int i = 0; i < attributes.size(); i++) {
                stored.add(value(attributes.get(i).type(), row[i + 1]));
            }
            rows.put(key(row), stored);
        }
        return rows;
    }

    /** Returns the elements of a collection for each owner that has any. */
    Map<EntityKey, List<Element>> elements(EntityAttribute collection, List<Object> ids) {
        CollectionType collectionType = (CollectionType) collection.type();
        CollectionPersister role =
                type.getFactory().getMappingMetamodel().getCollectionDescriptor(collectionType.getRole());
        Type element = collectionType.getElementType(type.getFactory());
        String columns = element.isEntityType() ? ", id(e)" : ", e";
        if (role.hasIndex()) {
            columns += collectionType instanceof MapType ? ", key(e)" : ", index(e)";
        }
        Map<EntityKey, List<Element>> elements = new HashMap<>();
        for (Object[] row : select(columns, " join o." + collection.path() + " e", ids)) {
            elements.computeIfAbsent(key(row), owner -> new ArrayList<>())
                    .add(new Element(role.hasIndex() ? row[2] : null, value(element, row[1])));
        }
        return elements;
    }

    private List<Object[]> select(String columns, String joins, List<Object> ids) {
        EntityManager manager = values.session();
        String query =
                "select id(o)" + columns + " from " + type.getEntityName() + " o" + joins + " where id(o) in :ids";
        int batch = MAX_PARAMETERS / type.getIdentifierMapping().getJdbcTypeCount();
        List<Object[]> rows = new ArrayList<>();
        for (int from = 0; from < ids.size(); from += batch) {
            rows.addAll(manager.createQuery(query, Object[].class)
                    .setParameter("ids", ids.subList(from, Math.min(from + batch, ids.size())))
                    .setFlushMode(FlushModeType.COMMIT)
                    .getResultList());
        }
        return rows;
    }

    private EntityKey key(Object[] row) {
        return values.session().generateEntityKey(row[0], type);
    }

    private @Nullable Object value(Type column, @Nullable Object selected) {
        return column instanceof EntityType association ? values.keyOfId(association, selected) : selected;
    }
}
