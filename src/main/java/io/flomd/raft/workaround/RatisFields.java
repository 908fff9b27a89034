package io.flomd.raft.workaround;

import java.lang.reflect.Field;

/** Opens the private fields of Ratis on which the workarounds depend. */
final class RatisFields {
    private RatisFields() {}

    static Field of(String type, String name) {
        try {
            Field field = Class.forName(type).getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Ratis has no field " + name + " in " + type, e);
        }
    }

    static Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
