package io.flomd.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An object that {@link JsonStream} has read. A member of an unexpected type counts as absent, so that responses from
 * newer releases of the service can be read.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class JsonObject {
    public static final JsonObject EMPTY = new JsonObject(new com.google.gson.JsonObject());

    private static final Pattern NOT_PRINTABLE_ASCII = Pattern.compile("[^ -~]");

    private final com.google.gson.JsonObject members;

    JsonObject(com.google.gson.JsonObject members) {
        this.members = members;
    }

    /** Returns a copy with this string member. */
    public JsonObject with(String name, String text) {
        com.google.gson.JsonObject copy = members.deepCopy();
        copy.addProperty(name, text);
        return new JsonObject(copy);
    }

    /** Returns a string member, or a numeric member as text. The result is empty if the member is absent. */
    public String text(String name) {
        return text(members.get(name));
    }

    static String text(@Nullable JsonElement value) {
        return value instanceof JsonPrimitive primitive && !primitive.isBoolean() ? primitive.getAsString() : "";
    }

    /** Returns a numeric member, or 0 if it is absent. */
    public long number(String name) {
        return number(members.get(name));
    }

    static long number(@Nullable JsonElement value) {
        try {
            return value instanceof JsonPrimitive primitive && primitive.isNumber() ? primitive.getAsLong() : 0;
        } catch (NumberFormatException hugeExponent) {
            return 0;
        }
    }

    /** Returns a boolean member, or null if it is absent. */
    public @Nullable Boolean flag(String name) {
        return (members.get(name) instanceof JsonPrimitive value && value.isBoolean()) ? value.getAsBoolean() : null;
    }

    /** Returns a member that is an object, or an empty object if it is absent. */
    public JsonObject object(String name) {
        return members.get(name) instanceof com.google.gson.JsonObject object ? new JsonObject(object) : EMPTY;
    }

    /** Returns the objects in an array member. The list is empty if the member is absent. */
    public List<JsonObject> objects(String name) {
        List<JsonObject> objects = new ArrayList<>();
        if (members.get(name) instanceof JsonArray elements) {
            for (JsonElement element : elements) {
                if (element instanceof com.google.gson.JsonObject object) {
                    objects.add(new JsonObject(object));
                }
            }
        }
        return objects;
    }

    /**
     * Returns the object as one line of JSON that is safe to print on a terminal. Gson alone would leave some control
     * characters unescaped, such as those that reverse the direction of the text.
     */
    @Override
    public String toString() {
        return NOT_PRINTABLE_ASCII.matcher(members.toString()).replaceAll(found -> escaped(found.group()));
    }

    private static String escaped(String character) {
        StringBuilder replacement = new StringBuilder();
        character
                .chars()
                .forEach(unit ->
                        replacement.append("\\\\u").append(HexFormat.of().toHexDigits((char) unit)));
        return replacement.toString();
    }
}
