package io.flomd.spring.jpa;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.spring.jpa.RandomProgram.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Runs the same random JPA operations with and without unrelated locked calls between them. */
class RandomChecks {
    private static final int SEEDS = Integer.getInteger("seeds", 200);

    @Test
    void oneUserStoresTheSameDataAndGetsTheSameExceptions() {
        compare(false, Outcome::equals);
    }

    @Test
    void noConflictOfTwoUsersGoesUnnoticed() {
        compare(true, (plain, locked) -> !plain.isConflict() || locked.isConflict());
    }

    private static void compare(boolean hasOtherUser, BiPredicate<Outcome, Outcome> isAllowed) {
        Long only = Long.getLong("seed");
        List<String> violations = new ArrayList<>();
        int conflicts = 0;
        int successes = 0;
        int bulkDeletions = 0;
        int bulkRefusals = 0;
        try (JpaApplication application = new JpaApplication(Map.of())) {
            for (long seed : only == null ? LongStream.range(0, SEEDS).toArray() : new long[] {only}) {
                Outcome plain = new RandomProgram(application, seed, false, hasOtherUser).run();
                RandomProgram program = new RandomProgram(application, seed, true, hasOtherUser);
                Outcome locked = program.run();
                conflicts += plain.isConflict() ? 1 : 0;
                successes += locked.failure().isEmpty() ? 1 : 0;
                bulkDeletions += program.bulkDeletions;
                bulkRefusals += program.bulkRefusals;
                if (!isAllowed.test(plain, locked)) {
                    violations.add("%n-Dseed=%d: %s%nwithout locks: %s%nwith locks: %s"
                            .formatted(seed, program.trace, plain, locked));
                }
            }
            assertThat(application.warnings()).isEmpty();
        }
        System.out.printf(
                "%s: %d violations, %d conflicts without locks, %d successes with locks, %d bulk deletions, %d refusals for them%n",
                hasOtherUser ? "Two users" : "One user",
                violations.size(),
                conflicts,
                successes,
                bulkDeletions,
                bulkRefusals);
        assertThat(violations.stream().limit(3)).isEmpty();
        if (only == null) {
            assertThat(successes).isGreaterThan(SEEDS / 10);
            assertThat(bulkDeletions).isGreaterThan(SEEDS / 4);
            assertThat(bulkRefusals).isGreaterThan(SEEDS / 10);
            assertThat(conflicts).isGreaterThanOrEqualTo(hasOtherUser ? SEEDS / 20 : 0);
        }
    }
}
