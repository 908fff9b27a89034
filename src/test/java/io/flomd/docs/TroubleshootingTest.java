package io.flomd.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.wire.ReturnCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;

/**
 * Checks that troubleshooting.md lists every error message and error code of the command, its script and the client
 * library. The test reads string constants from the class files, so it matches the fixed fragments of each message.
 */
class TroubleshootingTest {
    private static final Path CLASSES = Path.of("target/classes/io/flomd");
    /**
     * Classes whose strings are not error messages of the command: help texts, listings, traces, instructions for the
     * launcher script, and exceptions for Java callers.
     */
    private static final Set<String> OTHERS = Set.of(
            "cli/CommandContext",
            "cli/Help",
            "cli/OptionGroup",
            "cli/OptionHints",
            "cli/Options",
            "cli/StandardStreams",
            "cli/TerminalViews",
            "cli/CommandTrace",
            "cli/FileValues",
            "cli/SettingValues",
            "cli/FixedOutputs",
            "cli/KillWatcher",
            "cli/Launcher",
            "cli/ProcessTree",
            "cli/SetHint",
            "cli/TrainingRun",
            "client/ClientSettings",
            "client/DiscoverySettings",
            "client/Keepalive",
            "client/LockRequest",
            "client/RequestOptions",
            "client/RequestTerms",
            "client/RequestedLock",
            "client/ServerAddress",
            "resource/AmbiguousSet",
            "resource/LockMode",
            "resource/ResourceKind",
            "resource/ResourceName",
            "resource/SemaphoreName",
            "resource/TextFileDecoder",
            "resource/TextName",
            "resource/TimeWithUnit",
            "resource/EscapedText");

    /**
     * Individual strings that troubleshooting.md does not have to list: informational messages, internal exception
     * texts, and search patterns.
     */
    private static final Set<String> OTHER_TEXTS = Set.of(
            "Starting FLoM daemon",
            "Locked element is",
            "Cannot run program",
            "an operator took it out of line",
            "interrupted before requesting resource",
            "no answer",
            "no resource can have this name",
            "with element",
            "a java.util.concurrent.locks.Lock cannot represent several locks; use acquire",
            "the connection attempt was abandoned",
            "the wait cannot be interrupted");

    private static final Pattern SCRIPT_MESSAGE = Pattern.compile("echo \"flom: ([^\"]*)\" >&2");
    private static final Pattern SCRIPT_VARIABLE = Pattern.compile("\\$\\w+(?:/[./\\w]+)?");
    /** Matches two or more words, without the surrounding punctuation. */
    private static final Pattern WORDS = Pattern.compile("[\\p{Alpha}-]+\\W*\\s.*\\p{Alpha}");

    private static final Pattern FIRST_CELL = Pattern.compile("\\|(.*?)(?<!\\\\)\\|.*");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern NUMBER = Pattern.compile("-?\\d+");

    private final List<String> firstCells = firstCells(Path.of("src/docs/troubleshooting.md"));

    @Test
    void listsEveryCommandLineErrorMessage() throws IOException {
        List<String> rows = firstCells.stream()
                .flatMap(cell -> CODE.matcher(cell).results())
                .map(code -> code.group(1))
                .toList();
        Collector texts = Collector.of("cli", "client", "resource");
        Stream<String> ofScript = SCRIPT_MESSAGE
                .matcher(Files.readString(Path.of("src/main/scripts/flom")))
                .results()
                .flatMap(message -> SCRIPT_VARIABLE.splitAsStream(message.group(1)));
        List<String> pieces = Stream.concat(texts.constants.stream(), ofScript)
                .map(text -> text.replaceFirst("^flom: |^flom_\\w+: ret_cod=.*", ""))
                .flatMap(text -> WORDS.matcher(text).results())
                .map(MatchResult::group)
                .filter(piece -> !OTHER_TEXTS.contains(piece))
                .distinct()
                .toList();
        assertThat(pieces).hasSizeGreaterThan(100);
        assertThat(pieces.stream().filter(piece -> rows.stream().noneMatch(row -> row.contains(piece))))
                .as("pieces of messages without a row in troubleshooting.md")
                .isEmpty();
    }

    @Test
    void listsEveryErrorCode() throws IOException {
        List<String> numbers = firstCells.stream()
                .filter(cell -> !cell.contains("`"))
                .flatMap(cell -> NUMBER.matcher(cell).results())
                .map(MatchResult::group)
                .toList();
        assertThat(Collector.of("cli", "client").returnCodes)
                .hasSizeGreaterThan(30)
                .filteredOn(code -> code.code() < 0)
                .allSatisfy(code -> assertThat(numbers).contains(Integer.toString(code.code())));
    }

    private static List<String> firstCells(Path page) {
        return DocShell.read(page)
                .lines()
                .flatMap(line -> FIRST_CELL.matcher(line).results())
                .map(cell -> cell.group(1))
                .toList();
    }

    /** Collects the string constants and return codes that the classes of some packages use. */
    private static final class Collector extends MethodVisitor {
        private final List<String> constants = new ArrayList<>();
        private final List<ReturnCode> returnCodes = new ArrayList<>();

        private Collector() {
            super(SpringAsmInfo.ASM_VERSION);
        }

        static Collector of(String... packages) throws IOException {
            Collector collector = new Collector();
            for (String name : packages) {
                try (Stream<Path> files = Files.list(CLASSES.resolve(name))) {
                    for (Path file : files.filter(file -> file.toString().endsWith(".class"))
                            .sorted()
                            .toList()) {
                        String outer =
                                name + "/" + file.getFileName().toString().split("[$.]", 2)[0];
                        if (!OTHERS.contains(outer)) {
                            new ClassReader(Files.readAllBytes(file)).accept(collector.ofClass(), 0);
                        }
                    }
                }
            }
            return collector;
        }

        private ClassVisitor ofClass() {
            return new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                @Override
                public MethodVisitor visitMethod(
                        int access, String name, String descriptor, String signature, String[] exceptions) {
                    return Collector.this;
                }
            };
        }

        @Override
        public void visitLdcInsn(Object value) {
            if (value instanceof String text) {
                constants.add(text);
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (owner.equals("io/flomd/wire/ReturnCode") && descriptor.equals("Lio/flomd/wire/ReturnCode;")) {
                returnCodes.add(ReturnCode.valueOf(name));
            }
        }
    }
}
