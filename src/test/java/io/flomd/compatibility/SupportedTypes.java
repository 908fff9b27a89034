package io.flomd.compatibility;

import io.flomd.client.FlomClient;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The types that the manual lists as supported. */
final class SupportedTypes {
    /** The packages of the client library that have supported types. */
    static final List<String> CLIENT_PACKAGES = List.of("client", "resource", "tls", "wire");

    private static final String HEADING = "\n## Supported types\n\n";
    private static final Pattern TYPE = Pattern.compile("`([A-Z]\\w+)`");

    private SupportedTypes() {}

    /** Returns the supported types of the libraries, with their public nested types. */
    static Set<Class<?>> all() throws IOException, URISyntaxException, ClassNotFoundException {
        Set<String> client = namesIn("client.md");
        Set<String> starter = namesIn("spring-reference.md");
        return Stream.concat(
                        publicTypes(CLIENT_PACKAGES).stream().filter(type -> client.contains(type.getSimpleName())),
                        publicTypes(List.of("spring", "embedded")).stream()
                                .filter(type -> starter.contains(type.getSimpleName())))
                .flatMap(SupportedTypes::withNested)
                .collect(Collectors.toSet());
    }

    /** Returns the simple names in the first table or paragraph of a page's section on supported types. */
    static Set<String> namesIn(String page) throws IOException {
        String list =
                Files.readString(Path.of("src/docs", page)).split(HEADING, 2)[1].split("\n\n", 2)[0];
        return TYPE.matcher(list).results().map(name -> name.group(1)).collect(Collectors.toSet());
    }

    /** Returns the public top-level types of these packages below {@code io.flomd}, without their subpackages. */
    static List<Class<?>> publicTypes(List<String> packages)
            throws IOException, URISyntaxException, ClassNotFoundException {
        Path classes = Path.of(FlomClient.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        List<Class<?>> types = new ArrayList<>();
        for (String name : packages) {
            try (Stream<Path> files = Files.list(classes.resolve("io/flomd").resolve(name))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String simpleName = file.getFileName().toString().replace(".class", "");
                    Class<?> type = Class.forName(
                            "io.flomd." + name + "." + simpleName, false, FlomClient.class.getClassLoader());
                    if (type.getEnclosingClass() == null && Modifier.isPublic(type.getModifiers())) {
                        types.add(type);
                    }
                }
            }
        }
        return types;
    }

    private static Stream<Class<?>> withNested(Class<?> type) {
        return Stream.concat(
                Stream.of(type),
                Stream.of(type.getDeclaredClasses())
                        .filter(nested -> Modifier.isPublic(nested.getModifiers()))
                        .flatMap(SupportedTypes::withNested));
    }
}
