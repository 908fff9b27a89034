package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds the source twice, with different folders, locales, time zones and umasks, and compares the results. */
@Tag("system")
@Tag("release")
class ReproducibleBuildIT {
    @TempDir
    private static Path work;

    private static Path first;
    private static Path second;
    private static MavenBuild firstBuild;
    private static MavenBuild secondBuild;

    @BeforeAll
    static void buildTwice() throws IOException, InterruptedException {
        first = MavenBuild.copySource(work.resolve("first"));
        second = MavenBuild.copySource(work.resolve("an other place/of the source"));
        firstBuild = MavenBuild.start(
                first,
                "022",
                Map.of("TZ", "UTC", "LC_ALL", "C", "MAVEN_OPTS", ""),
                "package",
                "antrun:run@javadoc",
                "-Dmaven.test.skip=true");
        secondBuild = MavenBuild.start(
                second,
                "077",
                Map.of(
                        "TZ", "Pacific/Kiritimati",
                        "LC_ALL", "C.UTF-8",
                        "MAVEN_OPTS", "-Duser.language=tr -Duser.country=TR"),
                "-Dquick",
                "package",
                "antrun:run@javadoc");
        firstBuild.await();
        secondBuild.await();
    }

    @AfterAll
    static void stopBuilds() {
        firstBuild.close();
        secondBuild.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "flomd.jar",
                "flomd.deb",
                "flom.jar",
                "flom.deb",
                "flomd-client.jar",
                "flomd-client-sources.jar",
                "client-pom.xml",
                "flomd-spring-boot-starter.jar",
                "flomd-spring-boot-starter-sources.jar",
                "flomd-spring-boot-test.jar",
                "flomd-spring-boot-test-sources.jar",
                "flomd-client-javadoc.jar",
                "flomd-spring-boot-starter-javadoc.jar",
                "flomd-spring-boot-test-javadoc.jar",
                "starter-pom.xml",
                "test-pom.xml"
            })
    void twoBuildsProduceIdenticalFiles(String name) throws IOException {
        Path one = first.resolve("target").resolve(name);
        Path other = second.resolve("target").resolve(name);
        assertThat(Files.mismatch(one, other))
                .as("first different byte of " + name)
                .isEqualTo(-1);
    }

    @Test
    void reportsUnknownCommitWhenBuiltWithoutGit() throws Exception {
        assertThat(JavaProgram.run("-jar", first.resolve("target/flom.jar").toString(), "--version"))
                .contains("\nCommit: unknown\n");
    }
}
