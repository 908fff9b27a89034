package io.flomd.compatibility;

import io.flomd.spring.FlomClientProperties;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the API of the {@linkplain SupportedTypes supported types}, one type or member per line, with erased types as
 * in class files. A member or supertype that mentions an internal type is internal too, and is left out. So are the
 * constructors of the starter's properties, which only Spring Boot calls.
 */
final class PublicApi {
    private static final String OURS = "io.flomd.";
    /** Every type has these methods, so they are not listed. */
    private static final Set<String> EVERYWHERE = Set.of("equals", "hashCode", "toString");

    private final Set<String> lines = new TreeSet<>();
    private final Set<Class<?>> supported;

    private PublicApi(Set<Class<?>> supported) {
        this.supported = supported;
    }

    static Set<String> of(Set<Class<?>> supported) {
        PublicApi api = new PublicApi(supported);
        supported.forEach(api::add);
        return api.lines;
    }

    private void add(Class<?> type) {
        String name = type.getName();
        lines.add(name);
        addSupertypes(name, type);
        if (type.isSealed()) {
            lines.add(name + " is sealed");
        }
        for (Field field : type.getFields()) {
            if (isUsable(field.getType())) {
                lines.add(name + "." + field.getName() + " " + field.getType().getName());
            }
        }
        boolean isOpen = !type.isInterface() && !type.isEnum() && !Modifier.isFinal(type.getModifiers());
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            int modifiers = constructor.getModifiers();
            if (type.getNestHost() != FlomClientProperties.class
                    && (Modifier.isPublic(modifiers) || (isOpen && Modifier.isProtected(modifiers)))
                    && isUsable(constructor.getParameterTypes())) {
                lines.add(name + ".new" + parameters(constructor));
                if (isOpen) {
                    lines.add(name + " can be extended");
                }
            }
        }
        Stream.concat(
                        Stream.of(type.getMethods()),
                        Stream.of(type.getDeclaredMethods())
                                .filter(method -> isOpen && Modifier.isProtected(method.getModifiers())))
                .filter(method -> method.getDeclaringClass().getName().startsWith(OURS))
                .filter(method -> !EVERYWHERE.contains(method.getName()))
                .filter(method -> isUsable(method.getReturnType()) && isUsable(method.getParameterTypes()))
                .forEach(method -> add(type, method));
    }

    private void add(Class<?> type, Method method) {
        String name = type.getName() + "." + method.getName();
        lines.add(name + parameters(method) + " " + method.getReturnType().getName());
        if (Modifier.isStatic(method.getModifiers())) {
            lines.add(name + parameters(method) + " is static");
        }
        if (Modifier.isAbstract(method.getModifiers()) && !type.isSealed() && method.getDefaultValue() == null) {
            lines.add(name + " is to be implemented");
        }
    }

    private void addSupertypes(String name, Class<?> type) {
        List<Class<?>> direct = new ArrayList<>(List.of(type.getInterfaces()));
        if (type.getSuperclass() != null && type.getSuperclass() != Object.class) {
            direct.add(type.getSuperclass());
        }
        for (Class<?> one : direct) {
            if (Modifier.isPublic(one.getModifiers()) && isUsable(one)) {
                lines.add(name + " is " + one.getName());
            }
            addSupertypes(name, one);
        }
    }

    /** Returns whether each type is supported or belongs to another library. */
    private boolean isUsable(Class<?>... types) {
        return Stream.of(types)
                .allMatch(type -> type.isArray()
                        ? isUsable(type.getComponentType())
                        : supported.contains(type) || !type.getName().startsWith(OURS));
    }

    private static String parameters(Executable member) {
        return Stream.of(member.getParameterTypes()).map(Class::getName).collect(Collectors.joining(", ", "(", ")"));
    }
}
