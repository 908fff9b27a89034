package io.flomd.compatibility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the public API of the libraries, one type or member per line, with erased types as in class files. It covers
 * the public types in the libraries' packages and any other types that their signatures mention.
 */
final class PublicApi {
    /** The packages of the client library, the Spring Boot starter and the embedded test library. */
    static final List<String> PACKAGES = List.of("client", "resource", "tls", "wire", "spring", "embedded");

    private static final String OURS = "io.flomd.";
    /** Every type has these methods, so they are not listed. */
    private static final Set<String> EVERYWHERE = Set.of("equals", "hashCode", "toString");

    private final Set<String> lines = new TreeSet<>();
    private final Set<Class<?>> seen = new HashSet<>();

    /** @param classes the folder of the class files, which must be on the class path */
    static Set<String> of(Path classes, ClassLoader loader) {
        PublicApi api = new PublicApi();
        // This class would make the types of the subpackages a part of the record.
        types(classes, loader).stream()
                .filter(type -> !type.getName().equals(OURS + "client.Internals"))
                .forEach(api::add);
        return api.lines;
    }

    /** Returns the public types of the libraries' packages. */
    static List<Class<?>> types(Path classes, ClassLoader loader) {
        List<Class<?>> types = new ArrayList<>();
        for (String name : PACKAGES) {
            Path folder = classes.resolve("io/flomd").resolve(name);
            // The folder may not exist, because earlier releases lack some of the packages.
            try (Stream<Path> files = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
                // Subpackages are not exported.
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String simpleName = file.getFileName().toString().replace(".class", "");
                    Class<?> type = Class.forName(OURS + name + "." + simpleName, false, loader);
                    if (!type.isAnonymousClass() && isPublic(type)) {
                        types.add(type);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (ClassNotFoundException e) {
                throw new IllegalStateException(e);
            }
        }
        return types;
    }

    private static boolean isPublic(Class<?> type) {
        Class<?> outer = type.getDeclaringClass();
        return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
    }

    private void add(Class<?> type) {
        String name = type.getName();
        if (!name.startsWith(OURS) || !seen.add(type)) {
            return;
        }
        lines.add(name);
        addSupertypes(name, type);
        if (type.isSealed()) {
            lines.add(name + " is sealed");
        }
        if (!type.isInterface() && !type.isEnum() && !Modifier.isFinal(type.getModifiers())) {
            addProtected(type);
        }
        for (Field field : type.getFields()) {
            lines.add(name + "." + field.getName() + " " + named(field.getType()));
        }
        for (Constructor<?> constructor : type.getConstructors()) {
            lines.add(name + ".new" + named(constructor.getParameterTypes()));
        }
        for (Method method : type.getMethods()) {
            boolean isOurs = method.getDeclaringClass().getName().startsWith(OURS);
            if (isOurs && !EVERYWHERE.contains(method.getName())) {
                lines.add(name + "." + method.getName() + named(method.getParameterTypes()) + " "
                        + named(method.getReturnType()));
                if (Modifier.isStatic(method.getModifiers())) {
                    lines.add(name + "." + method.getName() + named(method.getParameterTypes()) + " is static");
                }
                if (Modifier.isAbstract(method.getModifiers())
                        && !type.isSealed()
                        && method.getDefaultValue() == null) {
                    lines.add(name + "." + method.getName() + " is to be implemented");
                }
            }
        }
    }

    private void addSupertypes(String name, Class<?> type) {
        List<Class<?>> direct = new ArrayList<>(List.of(type.getInterfaces()));
        if (type.getSuperclass() != null && type.getSuperclass() != Object.class) {
            direct.add(type.getSuperclass());
        }
        for (Class<?> one : direct) {
            if (isPublic(one)) {
                lines.add(name + " is " + one.getName());
            }
            addSupertypes(name, one);
        }
    }

    /** Adds the protected members if programs can subclass the type. */
    private void addProtected(Class<?> type) {
        String name = type.getName();
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            if (Modifier.isProtected(constructor.getModifiers())) {
                lines.add(name + ".new" + named(constructor.getParameterTypes()));
            }
            if ((constructor.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0) {
                lines.add(name + " can be extended");
            }
        }
        for (Method method : type.getDeclaredMethods()) {
            if (Modifier.isProtected(method.getModifiers())) {
                lines.add(name + "." + method.getName() + named(method.getParameterTypes()) + " "
                        + named(method.getReturnType()));
            }
        }
    }

    private String named(Class<?>... types) {
        List.of(types).forEach(this::add);
        return Arrays.stream(types).map(Class::getName).collect(Collectors.joining(", ", "(", ")"));
    }

    private String named(Class<?> type) {
        add(type);
        return type.getName();
    }
}
