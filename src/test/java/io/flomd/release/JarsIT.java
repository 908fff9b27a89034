package io.flomd.release;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.AndFullName.Predicates.fullNameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.StringReader;
import java.lang.module.ModuleDescriptor.Version;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Checks the contents of the built jars. */
class JarsIT {
    /** The licences that are allowed in the jar. A library with several licences needs only one of them. */
    private static final Set<String> ALLOWED =
            Set.of("Apache-2.0", "BSD-2-Clause", "BSD-3-Clause", "CC0-1.0", "EPL-2.0", "MIT", "MIT-0");

    private static final Path SERVICE = Path.of("target", "flomd.jar");
    private static final List<String> LIBRARIES =
            List.of("flomd-client.jar", "flomd-spring-boot-starter.jar", "flomd-spring-boot-test.jar");
    private static final String BILL = "META-INF/sbom/application.cdx.json";

    @Test
    void billOfMaterialsListsExactlyTheBundledLibraries() throws IOException {
        try (JarContents jar = new JarContents(SERVICE)) {
            List<String> libraries = jar.names().stream()
                    .filter(name -> name.startsWith("BOOT-INF/lib/"))
                    .map(name -> name.substring("BOOT-INF/lib/".length()))
                    // Skip this tool, because Spring Boot's Maven plugin adds it to the jar although it is not a
                    // dependency.
                    .filter(name -> !name.startsWith("spring-boot-jarmode-tools-"))
                    .toList();
            Set<String> files = components(jar).stream()
                    .filter(library -> library.shadedIn().isEmpty())
                    .map(BillOfMaterials.Component::file)
                    .collect(Collectors.toSet());
            // Skip the starters. They only list dependencies, so Spring Boot does not package their empty jars.
            files.removeIf(file -> file.startsWith("spring-boot-starter"));
            assertThat(libraries).containsExactlyInAnyOrderElementsOf(files).hasSizeGreaterThan(50);
        }
    }

    /**
     * Vulnerability scanners check only the libraries that the bill of materials lists, so it must list the shaded ones
     * too.
     */
    @Test
    void billOfMaterialsListsTheLibrariesShadedInRatis() throws Exception {
        Path shaded = Path.of(
                Status.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (JarContents ratis = new JarContents(shaded);
                JarContents service = new JarContents(SERVICE)) {
            Set<String> inside = new TreeSet<>();
            String pom = ratis.text("META-INF/maven/org.apache.ratis/ratis-thirdparty-misc/pom.xml");
            Pattern.compile("(\\S+:\\S+):(?:jar|bundle):(\\S+)")
                    .matcher(ratis.text("META-INF/DEPENDENCIES"))
                    .results()
                    .filter(library -> !pom.contains("<exclude>" + library.group(1) + "</exclude>"))
                    .forEach(library -> inside.add(library.group(1) + ":" + library.group(2)));
            // Also collect the libraries that have a pom.properties file in the jar. Netty itself shades one library,
            // and only such a file reveals it.
            for (String name : ratis.names()) {
                if (name.endsWith("/pom.properties") && !name.contains("/org.apache.ratis/")) {
                    Properties library = new Properties();
                    library.load(new StringReader(ratis.text(name)));
                    inside.add(library.get("groupId") + ":" + library.get("artifactId") + ":" + library.get("version"));
                }
            }
            assertThat(components(service).stream()
                            .filter(library -> library.shadedIn().equals("ratis-thirdparty-misc"))
                            .map(BillOfMaterials.Component::coordinates))
                    .as("src/build/shaded-libraries.txt")
                    .containsExactlyInAnyOrderElementsOf(inside)
                    .anyMatch(library -> library.startsWith("io.grpc:grpc-netty:"))
                    .anyMatch(library -> library.startsWith("io.netty:netty-codec-http2:"));
        }
    }

    @Test
    void everyLibraryHasAnAllowedLicence() throws IOException {
        try (JarContents jar = new JarContents(SERVICE)) {
            String list = jar.text("META-INF/licenses/THIRD-PARTY.txt");
            List<String> names = jar.names();
            assertThat(components(jar)).isNotEmpty().allSatisfy(library -> {
                assertThat(library.licences()).containsAnyElementsOf(ALLOWED);
                String folder = "META-INF/licenses/" + library.folder() + "/";
                boolean brings =
                        names.stream().anyMatch(name -> name.startsWith(folder) && name.matches("(?i).*/license[^/]*"));
                boolean named = library.licences().stream()
                        .anyMatch(licence -> names.contains("META-INF/licenses/" + licence + ".txt"));
                assertThat(brings || named)
                        .as("text of the licence of " + library)
                        .isTrue();
                assertThat(list).contains(library.licences().get(0)).contains(library.coordinates());
            });
            assertThat(list.lines().filter(line -> line.contains(":"))).hasSameSizeAs(components(jar));
        }
    }

    /**
     * If Spring Boot starts to manage a newer version of a library, an override in pom.xml must not keep the older
     * version.
     */
    @Test
    void pomDoesNotDowngradeDependenciesManagedBySpringBoot() throws IOException {
        String pom = Files.readString(Path.of("pom.xml"));
        Matcher parent = Pattern.compile("spring-boot-starter-parent</artifactId>\\s*<version>(.+?)<")
                .matcher(pom);
        assertThat(parent.find()).isTrue();
        Path managed = Path.of(
                System.getProperty("flomd.maven.repository"),
                "org/springframework/boot/spring-boot-dependencies",
                parent.group(1),
                "spring-boot-dependencies-" + parent.group(1) + ".pom");
        Map<String, String> wanted = versions(Files.readString(managed));
        Map<String, String> own = versions(pom);
        assertThat(wanted).containsKey("netty.version");
        assertThat(own).containsKey("ratis.version");
        own.keySet().retainAll(wanted.keySet());
        assertThat(own)
                .allSatisfy((name, version) -> assertThat(Version.parse(version))
                        .as(name)
                        .isGreaterThanOrEqualTo(Version.parse(wanted.get(name))));
    }

    private static Map<String, String> versions(String pom) {
        Map<String, String> versions = new TreeMap<>();
        Matcher property = Pattern.compile("<([\\w.-]+\\.version)>(.+?)</").matcher(pom);
        while (property.find()) {
            versions.put(property.group(1), property.group(2));
        }
        return versions;
    }

    @Test
    void everyJarContainsTheLicence() throws IOException {
        for (String name : List.of(
                "flomd.jar",
                "flom.jar",
                "flomd-client.jar",
                "flomd-client-sources.jar",
                "flomd-spring-boot-starter.jar",
                "flomd-spring-boot-starter-sources.jar",
                "flomd-spring-boot-test.jar",
                "flomd-spring-boot-test-sources.jar")) {
            try (JarContents jar = new JarContents(Path.of("target", name))) {
                assertThat(jar.text("META-INF/LICENSE")).contains("Apache License");
            }
        }
    }

    @Test
    void clientJarDependsOnlyOnTheJdk() throws IOException {
        try (JarContents jar = new JarContents(Path.of("target", "flomd-client.jar"))) {
            JavaClasses classes = new ClassFileImporter().importJar(jar.jar());
            Set<String> inside = classes.stream().map(JavaClass::getName).collect(Collectors.toSet());
            assertThat(inside).contains("io.flomd.client.FlomClient").doesNotContain("io.flomd.table.LockTable");
            assertThat(classes.stream()
                            .flatMap(one -> one.getDirectDependenciesFromSelf().stream())
                            .map(Dependency::getTargetClass)
                            .map(JavaClass::getBaseComponentType)
                            .filter(one -> !one.isPrimitive() && !inside.contains(one.getName()))
                            .map(JavaClass::getName)
                            // Skip these annotations, because the JVM ignores annotations whose classes are missing.
                            .filter(name -> !name.startsWith("com.google.errorprone.annotations."))
                            .filter(name -> !name.startsWith("org.jspecify.annotations.") && !isInJdk(name)))
                    .isEmpty();
            assertThat(jar.names())
                    .allMatch(name -> name.startsWith("io/flomd/")
                            || name.equals("module-info.class")
                            || name.equals("META-INF/MANIFEST.MF")
                            || name.equals("META-INF/LICENSE")
                            || name.equals("META-INF/io.flomd.client/THIRD-PARTY.txt")
                            || name.equals("META-INF/io.flomd.client/git.properties"));
        }
    }

    @Test
    void clientAndCommandNameTheLibrariesThatTheyContain() throws IOException {
        for (String name : List.of("flomd-client.jar", "flom.jar")) {
            try (JarContents jar = new JarContents(Path.of("target", name));
                    JarContents service = new JarContents(SERVICE)) {
                Set<String> shaded = jar.names().stream()
                        .filter(file -> file.startsWith("io/flomd/shaded/"))
                        .map(file -> file.split("/", -1)[3].replace("spring", "spring-context"))
                        .collect(Collectors.toSet());
                assertThat(shaded).containsExactlyInAnyOrder("gson", "snakeyaml", "spring-context");
                List<String> libraries = components(service).stream()
                        .filter(library -> library.shadedIn().isEmpty())
                        .map(BillOfMaterials.Component::coordinates)
                        .filter(library -> shaded.contains(library.split(":", -1)[1]))
                        .toList();
                assertThat(libraries).hasSameSizeAs(shaded);
                assertThat(jar.text("META-INF/io.flomd.client/THIRD-PARTY.txt")).contains(libraries);
            }
        }
    }

    /**
     * If a public class had an Error Prone annotation with a value, javac would print a warning for every program that
     * uses the class without having Error Prone on its class path. The subpackages are not exported.
     */
    @Test
    void publicClientClassesHaveNoErrorProneAnnotations() throws IOException {
        try (JarContents jar = new JarContents(Path.of("target", "flomd-client.jar"))) {
            noClasses()
                    .that()
                    .arePublic()
                    .and()
                    .resideOutsideOfPackages("io.flomd.client.*", "io.flomd.shaded..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("com.google.errorprone..")
                    .check(new ClassFileImporter().importJar(jar.jar()));
        }
    }

    /** Reflection would require extra configuration for a native image. */
    @Test
    void clientUsesNoReflection() throws IOException {
        try (JarContents jar = new JarContents(Path.of("target", "flomd-client.jar"))) {
            noClasses()
                    .should()
                    .dependOnClassesThat()
                    .haveNameMatching("java\\.lang\\.reflect\\..*|java\\.util\\.ServiceLoader")
                    .orShould()
                    .accessTargetWhere(target(fullNameMatching("java\\.lang\\.Class\\.(forName|getResource).*")))
                    .check(new ClassFileImporter().importJar(jar.jar()));
        }
    }

    @Test
    void serviceJarContainsNoSpringStarterClasses() throws IOException {
        try (JarContents service = new JarContents(SERVICE)) {
            assertThat(service.names())
                    .noneMatch(name -> name.contains("io/flomd/spring/")
                            || name.toLowerCase(Locale.ROOT).contains("embedded")
                            || name.contains("AutoConfiguration.imports")
                            || name.contains("spring-integration")
                            || name.contains("shedlock")
                            // The jar must not contain the project's POM, which lists the dependencies of all jars and
                            // would mislead vulnerability scanners.
                            || name.startsWith("META-INF/maven/"));
        }
        try (JarContents starter = new JarContents(Path.of("target", "flomd-spring-boot-starter.jar"))) {
            List<String> names = starter.names();
            assertThat(starter.text("META-INF/spring/org.springframework.boot.autoconfigure.AutoConfiguration.imports")
                            .lines())
                    .isNotEmpty()
                    .allMatch(name -> names.contains(name.replace('.', '/') + ".class"));
            assertThat(names)
                    .contains("META-INF/spring-configuration-metadata.json")
                    .allMatch(name -> name.startsWith("io/flomd/spring/") || name.startsWith("META-INF/"));
        }
    }

    /** The module path rejects a package that is split over two jars. */
    @Test
    void noJavaPackageIsSplitAcrossLibraryJars() throws IOException {
        List<String> packages = new ArrayList<>();
        for (String library : LIBRARIES) {
            packages.addAll(ModuleFinder.of(Path.of("target", library))
                    .findAll()
                    .iterator()
                    .next()
                    .descriptor()
                    .packages());
        }
        assertThat(packages).contains("io.flomd.client", "io.flomd.table").doesNotHaveDuplicates();
    }

    @Test
    void distinguishesJdkClassesFromProjectAndLibraryClasses() {
        assertThat(isInJdk("java.lang.String")).isTrue();
        assertThat(isInJdk("jdk.net.ExtendedSocketOptions")).isTrue();
        assertThat(isInJdk("io.flomd.table.LockTable")).isFalse();
        assertThat(isInJdk("org.springframework.boot.SpringApplication")).isFalse();
    }

    private static List<BillOfMaterials.Component> components(JarContents jar) throws IOException {
        return BillOfMaterials.components(jar.text(BILL));
    }

    private static boolean isInJdk(String name) {
        try {
            Class.forName(name, false, ClassLoader.getPlatformClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
