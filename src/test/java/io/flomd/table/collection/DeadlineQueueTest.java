package io.flomd.table.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the queue with a list that is sorted for each check. */
class DeadlineQueueTest {
    private static final Comparator<Job> EARLIEST =
            Comparator.comparingLong((Job job) -> job.deadlineMicros).thenComparingLong(job -> job.order);

    private final Occurrences seen = new Occurrences();

    @Test
    void runsDueItemsInDeadlineOrderAfterRandomRescheduling() {
        Seeds.checkEach(300, random -> {
            DeadlineQueue<Job> deadlines = new DeadlineQueue<>();
            List<Job> all = new ArrayList<>();
            int count = 1 + random.nextInt(200);
            for (int i = 0; i < count; i++) {
                all.add(new Job(i));
            }
            long now = 0;
            for (int step = 0; step < 400; step++) {
                Job any = all.get(random.nextInt(all.size()));
                boolean never = random.nextInt(3) == 0;
                deadlines.schedule(any, never ? Long.MAX_VALUE : now + 1 + random.nextInt(50));
                if (random.nextInt(20) == 0) {
                    now += random.nextInt(40);
                    List<Long> due = due(all, now);
                    assertThat(runDue(deadlines, now)).isEqualTo(due);
                    seen.noteIf(due.size() > 1, "several due items");
                    all.forEach(job -> assertThat(job.heapIndex == 0).isEqualTo(job.deadlineMicros == Long.MAX_VALUE));
                }
            }
            List<Long> rest = due(all, Long.MAX_VALUE - 1);
            assertThat(runDue(deadlines, Long.MAX_VALUE)).isEqualTo(rest);
            assertThat(deadlines.next()).isEqualTo(Long.MAX_VALUE);
        });
        seen.require("several due items");
    }

    private static List<Long> due(List<Job> all, long now) {
        return all.stream()
                .filter(job -> job.deadlineMicros <= now)
                .sorted(EARLIEST)
                .map(job -> job.order)
                .toList();
    }

    private static List<Long> runDue(DeadlineQueue<Job> deadlines, long now) {
        List<Long> ran = new ArrayList<>();
        deadlines.runDue(now, Integer.MAX_VALUE, job -> {
            ran.add(job.order);
            return 1;
        });
        return ran;
    }

    private static final class Job extends DeadlineQueue.Item {
        Job(long order) {
            super(order);
        }
    }
}
