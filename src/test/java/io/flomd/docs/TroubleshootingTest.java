package io.flomd.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.wire.ReturnCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;

/** Checks that troubleshooting.md lists every error code of the command and the client library. */
class TroubleshootingTest {
    private static final Path CLASSES = Path.of("target/classes/io/flomd");
    private static final Pattern FIRST_CELL = Pattern.compile("\\|(.*?)(?<!\\\\)\\|.*");

    private static final Pattern NUMBER = Pattern.compile("-?\\d+");

    private final List<String> firstCells = firstCells(Path.of("src/docs/troubleshooting.md"));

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

    /** Collects the return codes that the classes of some packages use. */
    private static final class Collector extends MethodVisitor {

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
                        new ClassReader(Files.readAllBytes(file)).accept(collector.ofClass(), 0);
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
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (owner.equals("io/flomd/wire/ReturnCode") && descriptor.equals("Lio/flomd/wire/ReturnCode;")) {
                returnCodes.add(ReturnCode.valueOf(name));
            }
        }
    }
}
