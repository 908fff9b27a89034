package io.flomd.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.util.ClassUtils;

/** Provides the auto-configurations that an application gets from the starter's jar. */
final class Starter {
    /** The source directory of the jar's {@code META-INF} files. */
    static final Path FILES = Path.of("src", "libraries", "starter", "resources", "META-INF");

    /**
     * The only class of the starter's jar that is not on the test class path. It is compiled for Spring Boot 3.5 and is
     * tested by OlderSpringBootIT.
     */
    static final String FOR_BOOT_3 = "io.flomd.spring.FlomHealthBoot3AutoConfiguration";

    private Starter() {}

    static AutoConfigurations configurations() {
        return AutoConfigurations.of(classes().toArray(Class<?>[]::new));
    }

    /** The auto-configurations that Spring Boot 4 finds in the jar. */
    static List<Class<?>> classes() {
        Path imports = FILES.resolve("spring/org.springframework.boot.autoconfigure.AutoConfiguration.imports");
        try {
            return Files.readAllLines(imports).stream()
                    .filter(name -> !name.equals(FOR_BOOT_3))
                    .<Class<?>>map(name -> ClassUtils.resolveClassName(name, Starter.class.getClassLoader()))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
