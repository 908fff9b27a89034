package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.Jvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds and runs sample applications against the starter, installed as spring.md describes. */
@Tag("system")
@Tag("together")
class SampleProjectsIT {
    @TempDir
    private static Path work;

    private static Path repository;

    @BeforeAll
    static void installLibraries() throws IOException, InterruptedException {
        repository = MavenBuild.repositoryWithoutFlomd(work.resolve("repository"));
        MavenBuild.run(
                work,
                "-f" + Path.of("pom.xml").toAbsolutePath(),
                "-Dmaven.repo.local=" + repository,
                "install:install-file@client",
                "install:install-file@starter",
                "install:install-file@test");
    }

    @Test
    @Tag("release")
    void anotherInstanceTakesOverWhenTheLeaderIsKilledOrStopped() throws Exception {
        Path sample = work.resolve("sample-boot");
        MavenBuild.copy(Path.of("src", "test", "sample-boot").toAbsolutePath(), sample);
        MavenBuild.run(sample, "-Dmaven.repo.local=" + repository, "package");
        SampleElection.run(sample.resolve("target/sample-boot.jar"), work);
    }

    @Test
    void starterWorksWithTheOldestSupportedSpringBoot() throws Exception {
        runAllLocks("3.5.16", "6.10.0");
    }

    @Test
    @Tag("release")
    void starterWorksWithTheNewestSpringBoot() throws Exception {
        runAllLocks("4.2.0", "7.10.1");
    }

    /**
     * Runs the sample with these versions of Spring Boot and ShedLock. It runs once normally, and once with the
     * ahead-of-time processing that a native image needs.
     */
    private static void runAllLocks(String springBoot, String shedLock) throws Exception {
        Path sample = work.resolve("sample-boot-" + springBoot);
        MavenBuild.copy(Path.of("src", "test", "sample-boot-3").toAbsolutePath(), sample);
        Path pom = sample.resolve("pom.xml");
        Files.writeString(
                pom, Files.readString(pom).replace("3.5.16", springBoot).replace("6.10.0", shedLock));
        Path libraries = sample.resolve("classpath");
        MavenBuild.run(
                sample,
                "-Dmaven.repo.local=" + repository,
                "-Dmdep.outputFile=" + libraries,
                "-Dspring-boot.aot.main-class=example.AllLocks",
                "-Dspring-boot.aot.jvmArguments=" + String.join(" ", Jvm.SHORT_LIVED),
                "compile",
                "dependency:build-classpath",
                "spring-boot:process-aot");
        String classPath = sample.resolve("target/classes")
                + File.pathSeparator
                + Files.readString(libraries).strip();
        for (boolean isAheadOfTime : List.of(false, true)) {
            assertThat(runSample(classPath, "-Dspring.aot.enabled=" + isAheadOfTime, "example.AllLocks"))
                    .contains("method true\n", "ShedLock true\n", "registry true\n", "leader true\n", "health true\n")
                    .contains("transaction true\n", "its locks do not exclude other instances")
                    .contains(isAheadOfTime ? "Starting AOT-processed AllLocks" : "Starting AllLocks");
        }
        assertThat(runSample(classPath, "-Dflom.client.leader.role=", "example.Containers"))
                .contains("Testcontainers localhost:28016\n", "Docker Compose localhost:28017\n");
        assertThat(runSample(classPath, "-Dspring.config.name=none", "example.Production"))
                .contains("refused true\n");
    }

    private static String runSample(String classPath, String property, String program) throws Exception {
        // Do not load application.yml from the working directory, because that file configures the flomd service.
        return JavaProgram.run("-cp", classPath, property, program, "--spring.config.location=optional:classpath:/");
    }
}
