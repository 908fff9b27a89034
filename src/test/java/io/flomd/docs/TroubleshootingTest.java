package io.flomd.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.wire.ReturnCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;

/** Checks that troubleshooting.md lists every error code of the command and the client library. */
class TroubleshootingTest {
    private static final Path CLASSES = Path.of("target/classes/io/flomd");
    private static final Pattern FIRST_CELL = Pattern.compile("(?m)^\\|(.*?)\\|");
    private static final Pattern NUMBER = Pattern.compile("-?\\d+");
    /** These codes report a success or a request that is still waiting, so no user sees them as an error. */
    private static final Set<ReturnCode> NO_ERRORS =
            Set.of(ReturnCode.OK, ReturnCode.LOCK_ENQUEUED, ReturnCode.LOCK_WAIT_RESOURCE);

    /** The server's codes count too, because the clients pass them on. */
    @Test
    void listsExactlyTheErrorCodesInUse() throws IOException {
        List<Integer> used = Collector.of("cli", "client", "spring", "server").returnCodes.stream()
                .filter(code -> !NO_ERRORS.contains(code))
                .map(ReturnCode::code)
                .distinct()
                .toList();
        assertThat(listedCodes()).isNotEmpty().containsExactlyInAnyOrderElementsOf(used);
    }

    private static List<Integer> listedCodes() {
        String page = DocShell.read(Path.of("src/docs/troubleshooting.md"));
        return FIRST_CELL
                .matcher(page.substring(page.indexOf("## Error codes")))
                .results()
                .flatMap(cell -> NUMBER.matcher(cell.group(1)).results())
                .map(number -> Integer.valueOf(number.group()))
                .toList();
    }

    /** Collects the return codes that the classes of some packages and their subpackages use. */
    private static final class Collector extends MethodVisitor {

        private final List<ReturnCode> returnCodes = new ArrayList<>();

        private Collector() {
            super(SpringAsmInfo.ASM_VERSION);
        }

        static Collector of(String... packages) throws IOException {
            Collector collector = new Collector();
            for (String name : packages) {
                try (Stream<Path> files = Files.walk(CLASSES.resolve(name))) {
                    for (Path file : files.filter(file -> file.toString().endsWith(".class"))
                            .sorted()
                            .toList()) {
                        ClassReader reader = new ClassReader(Files.readAllBytes(file));
                        // A synthetic class holds the case labels of a switch, which only compare codes.
                        if ((reader.getAccess() & Opcodes.ACC_SYNTHETIC) == 0) {
                            reader.accept(collector.ofClass(), 0);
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
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (owner.equals("io/flomd/wire/ReturnCode") && descriptor.equals("Lio/flomd/wire/ReturnCode;")) {
                returnCodes.add(ReturnCode.valueOf(name));
            }
        }
    }
}
