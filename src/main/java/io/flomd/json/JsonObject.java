package io.flomd.json;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An object that {@link JsonReader} has read. A member of an unexpected type counts as absent, so that responses from
 * older and newer releases of the service can be read.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public record JsonObject(Map<String, @Nullable Object> members) {
    /** Returns a string member, or a numeric member as text. The result is empty if the member is absent. */
    public String text(String name) {
        Object value = members.get(name);
        return value instanceof String || value instanceof BigDecimal ? value.toString() : "";
    }

    /** Returns a numeric member, or 0 if it is absent. */
    public long number(String name) {
        return members.get(name) instanceof BigDecimal number ? number.longValue() : 0;
    }

    /** Returns a member that is an object, or an empty object if it is absent. */
    public JsonObject object(String name) {
        return members.get(name) instanceof JsonObject object ? object : new JsonObject(Map.of());
    }

    /** Returns the objects in an array member. The list is empty if the member is absent. */
    public List<JsonObject> objects(String name) {
        List<JsonObject> objects = new ArrayList<>();
        if (members.get(name) instanceof List<?> elements) {
            for (Object element : elements) {
                if (element instanceof JsonObject object) {
                    objects.add(object);
                }
            }
        }
        return objects;
    }
}
