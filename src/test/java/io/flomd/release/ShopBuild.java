package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Builds the sample shop in a folder. Both methods return a class path. */
record ShopBuild(Path work) {
    private static final Path SAMPLE = Path.of("src/test/sample-shop").toAbsolutePath();

    String libraries(String springBoot) throws Exception {
        Files.writeString(
                work.resolve("pom.xml"),
                Files.readString(SAMPLE.resolve("pom.xml")).replace("4.2.1", springBoot));
        MavenBuild.run(
                work,
                "-Dmaven.repo.local=" + System.getProperty("flomd.maven.repository"),
                "-Dmdep.outputFile=libraries",
                "dependency:build-classpath");
        Path jars = Path.of(System.getProperty("shop.jars", "target")).toAbsolutePath();
        return String.join(
                File.pathSeparator,
                Files.readString(work.resolve("libraries")).strip(),
                jars.resolve("flomd-client.jar").toString(),
                jars.resolve("flomd-spring-boot-starter.jar").toString());
    }

    String build(String springBoot) throws Exception {
        String classes = work.resolve("classes").toString();
        String classPath = classes + File.pathSeparator + libraries(springBoot);
        try (Stream<Path> sources = Files.list(SAMPLE.resolve("src/main/java/example"))) {
            String[] arguments = Stream.concat(
                            Stream.of("-parameters", "-proc:none", "-cp", classPath, "-d", classes),
                            sources.map(Path::toString))
                    .toArray(String[]::new);
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                    .isZero();
        }
        return classPath;
    }
}
