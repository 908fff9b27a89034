package io.flomd;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.architecture.TidyRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the source against the {@link TidyRules}, and checks that each rule rejects source that breaks it. */
class TidyTest {
    private static final String INFO = "@NullMarked\npackage io.flomd.table;\n";

    @TempDir
    private Path project;

    @Test
    void findsNoTidyRuleViolationsInThisProject() {
        Path root = Path.of("").toAbsolutePath();
        assertThat(root.resolve("src/main/java/io/flomd/table/LockTable.java")).exists();
        assertThat(TidyRules.findings(root)).isEmpty();
    }

    @Test
    void reportsNothingWhenSourceFollowsAllRules() throws IOException {
        write("src/main/java/io/flomd/table/package-info.java", INFO);
        write(
                "src/main/java/io/flomd/table/A.java",
                "class A { String s = \"A\".toLowerCase(Locale.ROOT); } // todos los dias\n");
        write("src/main/java/io/flomd/cli/package-info.java", INFO);
        write("src/main/java/io/flomd/cli/Poll.java", "class Poll { { Thread." + "sleep(1); } }\n");
        write("src/test/java/io/flomd/table/ATest.java", "class ATest {}\n");
        assertThat(TidyRules.findings(project)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "// FIX" + "ME later",
                "/* TO" + "DO: later */",
                "@Dis" + "abled",
                "@Dis" + "abledOnOs(OS.LINUX)",
                "Thread." + "sleep(1);",
                "TimeUnit.SECONDS." + "sleep(1);",
                "name.toLower" + "Case()",
                "name.toUpper" + "Case( )",
                "map(String::toUpper" + "Case)"
            })
    void reportsForbiddenCodePatternsInBothMainAndTestSources(String line) throws IOException {
        write("src/main/java/io/flomd/table/package-info.java", INFO);
        write("src/main/java/io/flomd/table/A.java", "class A {\n" + line + "\n}\n");
        write("src/test/java/io/flomd/table/ATest.java", line);
        assertThat(TidyRules.findings(project))
                .hasSize(2)
                .anyMatch(finding -> finding.startsWith("src/main/java/io/flomd/table/A.java: "))
                .anyMatch(finding -> finding.startsWith("src/test/java/io/flomd/table/ATest.java: "));
    }

    @Test
    void allowsOnlyIntegrationTestsToBeTaggedAsSystemTests() throws IOException {
        String tag = "@Tag" + "(\"system\")\n";
        write("src/test/java/io/flomd/table/AIT.java", tag);
        write("src/test/java/io/flomd/table/ATest.java", tag);
        assertThat(TidyRules.findings(project))
                .singleElement()
                .asString()
                .startsWith("src/test/java/io/flomd/table/ATest.java: ");
    }

    @Test
    void reportsPackageWithoutNullMarked() throws IOException {
        write("src/main/java/io/flomd/table/A.java", "class A {}\n");
        write("src/main/java/io/flomd/wire/package-info.java", "package io.flomd.wire;\n");
        assertThat(TidyRules.findings(project))
                .containsExactly(
                        "src/main/java/io/flomd/table: no package-info.java",
                        "src/main/java/io/flomd/wire/package-info.java: not @NullMarked");
    }

    private void write(String name, String text) throws IOException {
        Path file = project.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
