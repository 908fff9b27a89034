package io.flomd.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/**
 * {@link BackwardCompatibilityTest} checks the compiled classes. This test checks that the library jars contain those
 * same classes.
 */
class LibraryJarsIT {
    /** The server packages that the embedded test library contains. They are not part of that library's API. */
    private static final List<String> SERVICE =
            List.of("access", "admission", "engine", "table", "observability", "server");

    /** Packages of the client library that are not part of its API. */
    private static final Set<String> INTERNAL = Set.of("cron", "http", "json", "shaded", "text");

    private static Set<String> typesOf(String... jars) throws IOException {
        Set<String> types = new TreeSet<>();
        for (String jar : jars) {
            try (ZipFile file = new ZipFile("target/" + jar + ".jar")) {
                file.stream()
                        .map(ZipEntry::getName)
                        .filter(name -> name.startsWith("io/flomd/") && name.endsWith(".class"))
                        .forEach(name -> types.add(name.replace(".class", "").replace('/', '.')));
            }
        }
        return types;
    }

    @Test
    void libraryJarsContainEntirePublicApi() throws Exception {
        Set<String> types = typesOf("flomd-client", "flomd-spring-boot-starter", "flomd-spring-boot-test");
        assertThat(types)
                .containsAll(Today.libraries().stream()
                        .filter(line -> !line.matches(".*[ (].*"))
                        .toList())
                // This class exists only in the jar, because it needs Spring Boot 3. It is part of the API, because
                // applications can exclude it by name.
                .contains("io.flomd.spring.FlomHealthBoot3AutoConfiguration");
        Set<String> otherPackages = new TreeSet<>();
        types.forEach(type -> otherPackages.add(type.split("\\.", -1)[2]));
        otherPackages.removeAll(SupportedTypes.CLIENT_PACKAGES);
        otherPackages.removeAll(List.of("spring", "embedded"));
        otherPackages.removeAll(SERVICE);
        otherPackages.removeAll(INTERNAL);
        assertThat(otherPackages).isEmpty();
    }
}
