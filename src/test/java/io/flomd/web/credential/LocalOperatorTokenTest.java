package io.flomd.web.credential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalOperatorTokenTest {
    @TempDir
    private Path directory;

    @Test
    void onlyOwnerCanReadTokenFile() throws IOException {
        Path folder = directory.resolve("new");
        LocalOperatorToken token = new LocalOperatorToken(List.of(folder));
        assertThat(new Tokens(List.of(Tokens.Source.ofHost(token))).has(Role.OPERATOR))
                .isFalse();
        Path file = token.write(8080);
        assertThat(file).isEqualTo(folder.resolve("token-8080")).hasContent(token.token());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder)))
                .isEqualTo("rwx------");
        assertThat(token.token()).matches(Tokens.Source.TOKEN).hasSize(43);
        assertThat(names(folder)).containsExactly("token-8080");
    }

    @Test
    void grantsOperatorRoleOnlyWhileTokenFileExists() throws IOException {
        LocalOperatorToken token = new LocalOperatorToken(List.of(directory));
        Tokens tokens = new Tokens(List.of(Tokens.Source.ofHost(token)));
        assertThat(tokens.rolesOf("").join()).isEmpty();
        token.write(1);
        String text = token.token();
        assertThat(tokens.rolesOf(text).join()).containsExactly(Role.OPERATOR);
        assertThat(tokens.has(Role.OPERATOR)).isTrue();
        token.delete();
        assertThat(names(directory)).isEmpty();
        assertThat(tokens.rolesOf(text).join()).isEmpty();
        assertThat(tokens.has(Role.OPERATOR)).isFalse();
    }

    @Test
    void servicesOnDifferentPortsUseSeparateTokenFiles() throws IOException {
        LocalOperatorToken one = new LocalOperatorToken(List.of(directory));
        LocalOperatorToken other = new LocalOperatorToken(List.of(directory));
        one.write(1);
        other.write(2);
        assertThat(one.token()).isNotEqualTo(other.token());
        one.delete();
        assertThat(names(directory)).containsExactly("token-2");
    }

    @Test
    void doesNotDeleteTokenFileThatAnotherProcessHasOverwritten() throws IOException {
        LocalOperatorToken before = new LocalOperatorToken(List.of(directory));
        LocalOperatorToken after = new LocalOperatorToken(List.of(directory));
        before.write(1);
        Path file = after.write(1);
        before.delete();
        assertThat(file).hasContent(after.token());
    }

    @Test
    void recreatesDeletedTokenFileWhenTokenIsRenewed() throws IOException {
        LocalOperatorToken token = new LocalOperatorToken(List.of(directory.resolve("new")));
        token.renew();
        assertThat(names(directory)).isEmpty();
        Path file = token.write(1);
        Files.delete(file);
        Files.delete(directory.resolve("new"));
        token.renew();
        assertThat(file).hasContent(token.token());
    }

    @Test
    void doesNotFollowSymbolicLinkWhenWritingTokenFile() throws IOException {
        Path precious = Files.writeString(directory.resolve("precious"), "text");
        Path folder = Files.createDirectory(directory.resolve("folder"));
        Files.createSymbolicLink(folder.resolve("token-1"), precious);
        Path file = new LocalOperatorToken(List.of(folder)).write(1);
        assertThat(precious).hasContent("text");
        assertThat(file).isRegularFile();
        assertThat(Files.isSymbolicLink(file)).isFalse();

        Path link = Files.createSymbolicLink(directory.resolve("link"), folder);
        LocalOperatorToken token = new LocalOperatorToken(List.of(link));
        assertThatThrownBy(() -> token.write(2)).isInstanceOf(IOException.class).hasMessageContaining("link");
        assertThat(token.token()).isEmpty();
        assertThat(names(folder)).containsExactly("token-1");
    }

    @Test
    void writesTokenFileToFirstWritableDirectory() throws IOException {
        SystemRequirements.requireProc();
        Path none = Files.writeString(directory.resolve("none"), "");
        Path folder = directory.resolve("folder");
        // The second candidate is /proc, because not even root can write to it.
        assertThat(new LocalOperatorToken(List.of(none, Path.of("/proc"), folder)).write(1))
                .hasParent(folder);
        assertThatThrownBy(() -> new LocalOperatorToken(List.of(none, none.resolve("x"))).write(1))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("none; ")
                .hasMessageContaining("none/x");
    }

    /** Simulates a full disk with a child process whose file size limit is zero. */
    @Test
    void leavesNoPartialTokenFileWhenDiskIsFull() throws IOException {
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -f 0; exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:-UsePerfData",
                        "-cp",
                        System.getProperty("java.class.path"),
                        WritingProcess.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(output).contains("cannot be written: ").contains("File too large");
        assertThat(names(directory)).isEmpty();
    }

    /** Writes a token to a folder. */
    static final class WritingProcess {
        private WritingProcess() {}

        public static void main(String[] args) {
            try {
                System.out.println(new LocalOperatorToken(List.of(Path.of(args[0]))).write(1));
            } catch (IOException e) {
                System.out.println("cannot be written: " + e.getMessage());
            }
        }
    }

    private static List<String> names(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
