package io.flomd.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a property against random inputs that are generated from seeds. On failure, it reports the seed and the
 * smallest failing input found.
 *
 * <p>{@code -Dseed=7} runs only seed 7, and {@code -Dseeds=100000} overrides the number of seeds that the test
 * specifies. {@code mvn verify} runs a quarter of each test's seeds, and {@code .ci/run} runs all of them.
 */
public final class Seeds {
    /** Maximum number of shrinking attempts, so that a slow property still reports its failure quickly. */
    private static final int MAX_SHRINKS = 5_000;

    private Seeds() {}

    /** An input that consists of steps. It is shrunk by removing some of them. */
    public interface Steps<T extends Steps<T>> {
        int size();

        /** Copy without the steps {@code from} (inclusive) to {@code to} (exclusive). */
        T without(int from, int to);
    }

    /**
     * Checks the property with the given number of random inputs.
     *
     * @throws AssertionError naming the seed and the smallest failing input, if the property throws
     */
    public static <T extends Steps<T>> void check(int tries, Function<Random, T> generator, Consumer<T> property) {
        for (long seed = first(); seed < first() + runs(tries); seed++) {
            T input = generator.apply(random(seed));
            if (failureOf(property, input) != null) {
                T smallest = shrink(input, property);
                throw new AssertionError(
                        "-Dseed=" + seed + ", " + input.size() + " steps shrunk to " + smallest.size() + ": "
                                + smallest,
                        failureOf(property, smallest));
            }
        }
    }

    /**
     * Like {@link #check}, but runs several seeds in parallel. After a failure, no further seed is started, and the
     * input of the lowest failing seed is shrunk.
     */
    public static <T extends Steps<T>> void checkInParallel(
            int threads, int tries, Function<Random, T> generator, Consumer<T> property) {
        AtomicLong next = new AtomicLong(first());
        NavigableMap<Long, Throwable> failures = new ConcurrentSkipListMap<>();
        Runnable work = () -> {
            for (long seed = next.getAndIncrement();
                    seed < first() + runs(tries) && failures.isEmpty();
                    seed = next.getAndIncrement()) {
                Throwable failure = failureOf(property, generator.apply(random(seed)));
                if (failure != null) {
                    failures.put(seed, failure);
                }
            }
        };
        CompletableFuture.allOf(Stream.generate(
                                () -> CompletableFuture.runAsync(work, task -> new Thread(task).start()))
                        .limit(threads)
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        Map.Entry<Long, Throwable> failed = failures.firstEntry();
        if (failed != null) {
            T input = generator.apply(random(failed.getKey()));
            T smallest = shrink(input, property);
            // If the failure depends on thread timing, the shrunk input may pass this time. In that case, report the
            // original input.
            Throwable again = failureOf(property, smallest);
            T shown = again == null ? input : smallest;
            throw new AssertionError(
                    "-Dseed=" + failed.getKey() + ", " + input.size() + " steps shrunk to " + shown.size() + ": "
                            + shown + "\n" + (again == null ? failed.getValue() : again).getMessage(),
                    failed.getValue());
        }
    }

    /** Like {@link #check}, for inputs that are plain lists. */
    public static <C> void checkLists(int tries, Function<Random, List<C>> generator, Consumer<List<C>> property) {
        check(tries, random -> new ListSteps<>(generator.apply(random)), input -> property.accept(input.steps()));
    }

    /**
     * Checks the property with the given number of seeds, for inputs that cannot be shrunk.
     *
     * @throws AssertionError naming the seed, if the property throws
     */
    public static void checkEach(int tries, Consumer<Random> property) {
        for (long seed = first(); seed < first() + runs(tries); seed++) {
            Throwable failure = failureOf(property, random(seed));
            if (failure != null) {
                throw new AssertionError("-Dseed=" + seed + ": " + failure.getMessage(), failure);
            }
        }
    }

    /** Whether {@code -Dseed} selects one seed, so that assertions about the totals of all seeds do not apply. */
    public static boolean isSingle() {
        return Long.getLong("seed") != null && runs(1) == 1;
    }

    private static long first() {
        return Long.getLong("seed", 0);
    }

    /** Returns how many of the test's seeds to run, depending on the system properties. */
    public static long runs(int tries) {
        int divisor = Integer.getInteger("seeds.divisor", 1);
        return Long.getLong("seeds", Long.getLong("seed") == null ? (tries + divisor - 1) / divisor : 1);
    }

    /**
     * Returns a generator for the seed. The seed is scrambled, because {@code new Random(seed)} starts with similar
     * values for adjacent seeds.
     */
    public static Random random(long seed) {
        long mixed = (seed + 1) * 0x9E3779B97F4A7C15L;
        return new Random(mixed ^ (mixed >>> 32));
    }

    private static <T extends Steps<T>> T shrink(T failing, Consumer<T> property) {
        T smallest = failing;
        int shrinks = 0;
        for (int chunk = Math.max(1, smallest.size() / 2); chunk > 0; ) {
            boolean progress = false;
            for (int from = 0; from < smallest.size() && shrinks < MAX_SHRINKS; from += chunk) {
                T candidate = smallest.without(from, Math.min(from + chunk, smallest.size()));
                shrinks++;
                if (failureOf(property, candidate) != null) {
                    smallest = candidate;
                    progress = true;
                    break;
                }
            }
            if (!progress) {
                chunk /= 2;
            }
        }
        return smallest;
    }

    private static <T> @Nullable Throwable failureOf(Consumer<T> property, T input) {
        try {
            property.accept(input);
            return null;
        } catch (RuntimeException | AssertionError e) {
            return e;
        }
    }

    private record ListSteps<C>(List<C> steps) implements Steps<ListSteps<C>> {
        @Override
        public int size() {
            return steps.size();
        }

        @Override
        public ListSteps<C> without(int from, int to) {
            List<C> fewer = new ArrayList<>(steps.subList(0, from));
            fewer.addAll(steps.subList(to, steps.size()));
            return new ListSteps<>(fewer);
        }

        @Override
        public String toString() {
            return steps.toString();
        }
    }
}
