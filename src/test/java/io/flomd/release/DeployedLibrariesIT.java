package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.server.TestServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code mvn deploy} into a folder, and builds sample projects that can get flomd only from that folder. */
@Tag("system")
@Tag("release")
class DeployedLibrariesIT {
    @TempDir
    private static Path work;

    private static Path deployed;

    @BeforeAll
    static void deploy() throws IOException, InterruptedException {
        deployed = work.resolve("deployed");
        MavenBuild.run(
                MavenBuild.copySource(work.resolve("source")),
                "-Dmaven.repo.local=" + MavenBuild.repositoryWithoutFlomd(work.resolve("repository")),
                "-Dflomd.deploy.url=" + deployed.toUri(),
                "-Dquick",
                "deploy");
    }

    @Test
    void publishesOnlyTheThreePublicLibraries() {
        assertThat(deployed.resolve("io/flomd").toFile().list())
                .containsExactlyInAnyOrder("flomd-client", "flomd-spring-boot-starter", "flomd-spring-boot-test");
    }

    @ParameterizedTest
    @CsvSource({
        "flomd-client, io/flomd/client/FlomClient",
        "flomd-spring-boot-starter, io/flomd/spring/Locked",
        "flomd-spring-boot-test, io/flomd/embedded/EmbeddedServerAutoConfiguration"
    })
    void deploysEachLibraryWithSourcesJavadocAndChecksums(String library, String type) throws IOException {
        assertThat(deployedFile(library, "\\.pom")).content().contains("<artifactId>" + library + "</artifactId>");
        assertContains(deployedFile(library, "(?<!sources|javadoc)\\.jar"), type + ".class");
        assertContains(deployedFile(library, "-sources\\.jar"), type + ".java");
        assertContains(deployedFile(library, "-javadoc\\.jar"), type + ".html");
    }

    @Test
    void sampleProjectAcquiresLockWithOnlyClientJarOnClassPath() throws Exception {
        List<String> path = build("sample-client");
        assertThat(path).hasSize(2).last().asString().contains("flomd-client");
        try (TestServer server = new TestServer()) {
            String port = Integer.toString(server.address().getPort());
            assertThat(JavaProgram.run(
                            "-cp", String.join(File.pathSeparator, path), "example.Backup", "127.0.0.1", port))
                    .matches("locked, token \\d+\nagain: false\n");
        }
    }

    @Test
    void modularProjectUsesAllThreeLibrariesOnTheModulePath() throws Exception {
        assertThat(JavaProgram.run(
                        "--module-path",
                        String.join(File.pathSeparator, build("sample-modular")),
                        "--add-modules=ALL-MODULE-PATH",
                        "--module",
                        "example/example.Application",
                        "--flom.test.embedded=true",
                        // Do not load application.yml from the working directory, because that file configures the
                        // flomd service.
                        "--spring.config.location=optional:classpath:/"))
                .contains("module io.flomd.client\n", "module io.flomd.spring\n", "module io.flomd.embedded\n")
                .contains("locked true\n");
    }

    /** Compiles a sample project, and returns its classes folder followed by its dependencies. */
    private static List<String> build(String name) throws IOException, InterruptedException {
        Path sample = work.resolve(name);
        MavenBuild.copy(Path.of("src", "test", name).toAbsolutePath(), sample);
        Path pom = sample.resolve("pom.xml");
        String repositories = "<repositories><repository><id>deployed</id><url>" + deployed.toUri()
                + "</url></repository></repositories>";
        Files.writeString(pom, Files.readString(pom).replace("</project>", repositories + "</project>"));
        Path dependencies = sample.resolve("classpath");
        MavenBuild.run(
                sample,
                "-Dmaven.repo.local=" + MavenBuild.repositoryWithoutFlomd(work.resolve(name + "-repository")),
                "-Dmdep.outputFile=" + dependencies,
                "compile",
                "dependency:build-classpath");
        return Stream.concat(
                        Stream.of(sample.resolve("target/classes").toString()),
                        Stream.of(Files.readString(dependencies).strip().split(File.pathSeparator)))
                .toList();
    }

    /** Finds a file by a pattern for the end of its name, because the name of a snapshot contains a timestamp. */
    private static Path deployedFile(String library, String suffix) throws IOException {
        Path folder = deployed.resolve("io/flomd").resolve(library).resolve(ProjectVersion.read());
        try (Stream<Path> files = Files.list(folder)) {
            List<Path> found =
                    files.filter(file -> file.toString().matches(".*" + suffix)).toList();
            assertThat(found).as("%s in %s", suffix, folder).hasSize(1);
            assertThat(Path.of(found.get(0) + ".md5")).exists();
            assertThat(Path.of(found.get(0) + ".sha1")).exists();
            return found.get(0);
        }
    }

    private static void assertContains(Path jar, String entry) throws IOException {
        try (JarContents contents = new JarContents(jar)) {
            assertThat(contents.names()).contains(entry);
        }
    }
}
