package io.flomd.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Base class for fuzz tests, which define what a parser must guarantee for any input. As a JUnit test, it checks the
 * corpus: the seeds and the inputs in {@code src/test/resources/fuzz/NAME}, each also truncated and corrupted.
 * {@link FuzzRun} runs the same check with inputs that Jazzer generates.
 */
public abstract class FuzzHarness {
    private static final Path KEPT = Path.of("src/test/resources/fuzz");
    private static final int DAMAGED_FORMS = 200;

    /**
     * Parses the input, and throws if the parser's behaviour is not allowed. A call must not depend on earlier calls.
     */
    protected abstract void check(byte[] input) throws Exception;

    /** Returns valid inputs from which the fuzzer derives others, preferably real recordings. */
    protected abstract List<byte[]> seeds() throws Exception;

    /**
     * Asserts equality. It is cheaper than an AssertJ assertion when the values are equal, which matters for millions
     * of inputs.
     */
    protected static void requireEqual(Object actual, Object expected) {
        if (!Objects.deepEquals(actual, expected)) {
            assertThat(actual).isEqualTo(expected);
        }
    }

    /** Throws an error with the description {@code what} if the condition is false. */
    protected static void require(boolean holds, String what) {
        if (!holds) {
            throw new AssertionError("it does not hold that " + what);
        }
    }

    /** Returns the seeds and the saved inputs. */
    final List<byte[]> corpus() throws Exception {
        List<byte[]> corpus = new ArrayList<>(seeds());
        Path kept = KEPT.resolve(getClass().getSimpleName());
        if (Files.isDirectory(kept)) {
            try (Stream<Path> files = Files.list(kept)) {
                for (Path file : files.sorted().toList()) {
                    corpus.add(Files.readAllBytes(file));
                }
            }
        }
        if (corpus.isEmpty()) {
            throw new IOException(getClass() + " has no seeds");
        }
        return corpus;
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void survivesRandomlyDamagedInputs() throws Exception {
        Random random = new Random(4711);
        for (byte[] input : corpus()) {
            run(input);
            for (int i = 0; i < DAMAGED_FORMS / 2 && i < input.length; i++) {
                run(Arrays.copyOf(input, random.nextInt(input.length)));
            }
            for (int i = 0; i < DAMAGED_FORMS && input.length > 0; i++) {
                byte[] damaged = input.clone();
                for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
                    damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
                }
                run(damaged);
            }
        }
    }

    private void run(byte[] input) {
        try {
            check(input.clone());
        } catch (Exception | Error e) {
            throw new AssertionError(getClass().getSimpleName() + " does not hold with " + Arrays.toString(input), e);
        }
    }
}
