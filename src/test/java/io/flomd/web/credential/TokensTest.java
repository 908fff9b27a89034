package io.flomd.web.credential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class TokensTest {
    private static final String FIRST = "first-token-of-tests";
    private static final String SECOND = "second-token-of-tests";

    @TempDir
    private Path directory;

    @Test
    void grantsRoleForCorrectTokenButNotForSimilarOnes() {
        Tokens tokens = new Tokens(List.of(
                Tokens.Source.ofText(Role.OPERATOR, FIRST),
                Tokens.Source.ofText(Role.READER, SECOND),
                Tokens.Source.ofText(Role.OPERATOR, "")));
        assertThat(tokens.rolesOf(FIRST).join()).containsExactly(Role.OPERATOR);
        assertThat(tokens.rolesOf(SECOND).join()).containsExactly(Role.READER);
        for (String wrong : List.of("", FIRST + "x", FIRST.substring(1), FIRST.toUpperCase(java.util.Locale.ROOT))) {
            assertThat(tokens.rolesOf(wrong).join()).isEmpty();
        }
    }

    @Test
    void tokenHasBothRolesWhenConfiguredAsClientTokenAndAsReaderToken() {
        Tokens tokens = new Tokens(Stream.of(Role.CLIENT, Role.READER)
                .map(role -> Tokens.Source.ofText(role, FIRST))
                .toList());
        assertThat(tokens.rolesOf(FIRST).join()).containsExactlyInAnyOrder(Role.READER, Role.CLIENT);
    }

    @Test
    void givesReaderNoClientPermissionsAndClientNoReaderPermissions() {
        assertThat(allowed(Role.READER)).containsExactly(Role.NONE, Role.READER);
        assertThat(allowed(Role.CLIENT)).containsExactly(Role.NONE, Role.CLIENT);
        assertThat(allowed(Role.OPERATOR)).containsExactly(Role.values());
        assertThat(allowed(Role.NONE)).containsExactly(Role.NONE);
    }

    private static List<Role> allowed(Role role) {
        Caller caller = new Caller("x", "192.0.2.1", 4711, Set.of(role), () -> "x", null);
        return Stream.of(Role.values()).filter(caller::may).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "'', it is empty",
        "web1 s3cret-of-the-tests, it has several words",
        "s3cret, it has 6 characters; expected 16 to 256"
    })
    void logsFaultOfTokenFileWithoutItsContent(String content, String fault, CapturedOutput output) throws Exception {
        Path file = Files.writeString(directory.resolve("token"), content);
        assertThat(Tokens.Source.ofFile(Role.OPERATOR, file).token().get().join())
                .isEmpty();
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(output).contains(file + " contains no valid operator token: " + fault));
        assertThat(output).doesNotContain("s3cret", "UTF-16");
    }

    @Test
    void rereadsTokenFileAfterItChanges() throws Exception {
        Path file = directory.resolve("token");
        Tokens tokens = new Tokens(List.of(Tokens.Source.ofFile(Role.OPERATOR, file)));
        assertThat(tokens.rolesOf(FIRST).join()).isEmpty();
        write(file, FIRST + "\n", 1);
        assertThat(tokens.rolesOf(FIRST).join()).containsExactly(Role.OPERATOR);
        write(file, SECOND, 2);
        assertThat(tokens.rolesOf(FIRST).join()).isEmpty();
        assertThat(tokens.rolesOf(SECOND).join()).containsExactly(Role.OPERATOR);
        write(file, "too short", 3);
        assertThat(tokens.rolesOf("too short").join()).isEmpty();
        Files.delete(file);
        assertThat(tokens.rolesOf("").join()).isEmpty();
        assertThat(tokens.has(Role.OPERATOR)).isTrue();
    }

    @Test
    void rereadsTokenFileEvenIfModificationTimeIsUnchanged() throws Exception {
        Path file = directory.resolve("token");
        Tokens tokens = new Tokens(List.of(Tokens.Source.ofFile(Role.OPERATOR, file)));
        write(file, "", 1);
        assertThat(tokens.rolesOf(FIRST).join()).isEmpty();
        write(file, FIRST, 1);
        assertThat(tokens.rolesOf(FIRST).join()).containsExactly(Role.OPERATOR);
        write(file, SECOND, 1);
        assertThat(tokens.rolesOf(FIRST).join()).isEmpty();
        assertThat(tokens.rolesOf(SECOND).join()).containsExactly(Role.OPERATOR);
    }

    @Test
    void ignoresTokenFileThatIsTooLarge() throws Exception {
        Path file = directory.resolve("token");
        Tokens tokens = new Tokens(List.of(Tokens.Source.ofFile(Role.OPERATOR, file)));
        write(file, FIRST + " ".repeat(4_096 - FIRST.length()), 1);
        assertThat(tokens.rolesOf(FIRST).join()).containsExactly(Role.OPERATOR);
        write(file, FIRST + " ".repeat(4_097 - FIRST.length()), 1);
        assertThat(tokens.rolesOf(FIRST).join()).isEmpty();
    }

    /** Editors and PowerShell save files in these encodings. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void stripsByteOrderMarkFromTokenFile(String charset) throws Exception {
        Path file = directory.resolve("token");
        Files.write(file, ("\uFEFF" + FIRST + "\r\n").getBytes(Charset.forName(charset)));
        assertThat(new Tokens(List.of(Tokens.Source.ofFile(Role.READER, file)))
                        .rolesOf(FIRST)
                        .join())
                .containsExactly(Role.READER);
    }

    @Test
    void treatsSurroundingQuotesAsPartOfConfiguredTokenAndLogsWarning(CapturedOutput output) throws Exception {
        String quoted = '"' + FIRST + '"';
        Path file = Files.writeString(directory.resolve("token"), quoted);
        assertThat(new Tokens(List.of(Tokens.Source.ofFile(Role.READER, file)))
                        .rolesOf(quoted)
                        .join())
                .containsExactly(Role.READER);
        assertThat(new Tokens(List.of(Tokens.Source.ofText(Role.OPERATOR, quoted)))
                        .rolesOf(quoted)
                        .join())
                .containsExactly(Role.OPERATOR);
        assertThat(output)
                .contains("the reader token is enclosed in quotes", "the operator token is enclosed in quotes")
                .doesNotContain(FIRST);
    }

    private static void write(Path file, String text, int second) throws Exception {
        Files.writeString(file, text);
        Files.setLastModifiedTime(file, FileTime.fromMillis(second * 1000L));
    }

    @Test
    void mapsOnlyExactSpringSecurityAuthorityNamesToRoles() {
        assertThat(Role.ofAuthority("SCOPE_flomd.operator")).isEqualTo(Role.OPERATOR);
        assertThat(Role.ofAuthority("SCOPE_flomd.client")).isEqualTo(Role.CLIENT);
        assertThat(Role.ofAuthority("flomd.reader")).isEqualTo(Role.READER);
        assertThat(Role.ofAuthority("ROLE_flomd.operator")).isEqualTo(Role.OPERATOR);
        for (String other : List.of(
                "SCOPE_operator",
                "notflomd.operator",
                "SCOPE_flomd.operators",
                "SCOPE_test_flomd.operator",
                "not_flomd.operator",
                "ROLE_ADMIN")) {
            assertThat(Role.ofAuthority(other)).isEqualTo(Role.NONE);
        }
    }

    /** Simulates a hanging disk with a named pipe that has no writer. */
    @Test
    void usesCachedTokenWhileDiskIsUnresponsive(CapturedOutput output) throws Exception {
        Path file = directory.resolve("token");
        Tokens.TokenFile token = new Tokens.TokenFile(
                Role.READER, file, task -> new Thread(task, "disk").start(), Duration.ofMillis(100));
        write(file, FIRST, 1);
        assertThat(token.token().join()).isEqualTo(FIRST);
        Files.delete(file);
        assertThat(new ProcessBuilder("mkfifo", file.toString()).start().waitFor())
                .isZero();
        assertThat(token.token().join()).isEqualTo(FIRST);
        assertThat(token.token()).isCompletedWithValue(FIRST);
        assertThat(output.getOut().lines().filter(line -> line.contains("keeping the previous")))
                .hasSize(1);
        Files.writeString(file, SECOND);
        Files.delete(file);
        write(file, SECOND, 2);
        await().until(() -> token.token().join().equals(SECOND));
    }
}
