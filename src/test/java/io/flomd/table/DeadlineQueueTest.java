package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.ResourceName;
import io.flomd.testing.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the queue with a list that is sorted for each check. */
class DeadlineQueueTest {
    private static final Comparator<Resource> EARLIEST = Comparator.comparingLong(
                    (Resource resource) -> resource.deadlineMicros)
            .thenComparingLong(resource -> resource.order);

    @Test
    void theEarliestIsMetFirstWhateverWasNotedBefore() {
        Seeds.checkEach(300, random -> {
            DeadlineQueue<Resource> deadlines = new DeadlineQueue<>();
            List<Resource> all = new ArrayList<>();
            int count = 1 + random.nextInt(200);
            for (int i = 0; i < count; i++) {
                all.add(Resource.create(ResourceName.of("r" + i), i, 0));
            }
            long now = 0;
            for (int step = 0; step < 400; step++) {
                Resource any = all.get(random.nextInt(all.size()));
                boolean never = random.nextInt(3) == 0;
                deadlines.schedule(any, never ? Long.MAX_VALUE : now + 1 + random.nextInt(50));
                if (random.nextInt(20) == 0) {
                    now += random.nextInt(40);
                    List<String> due = due(all, now);
                    assertThat(met(deadlines, now)).isEqualTo(due);
                    all.forEach(resource ->
                            assertThat(resource.heapIndex == 0).isEqualTo(resource.deadlineMicros == Long.MAX_VALUE));
                }
            }
            List<String> rest = due(all, Long.MAX_VALUE - 1);
            assertThat(met(deadlines, Long.MAX_VALUE)).isEqualTo(rest);
            assertThat(deadlines.next()).isEqualTo(Long.MAX_VALUE);
        });
    }

    private static List<String> due(List<Resource> all, long now) {
        return all.stream()
                .filter(resource -> resource.deadlineMicros <= now)
                .sorted(EARLIEST)
                .map(resource -> resource.name.text())
                .toList();
    }

    private static List<String> met(DeadlineQueue<Resource> deadlines, long now) {
        List<String> met = new ArrayList<>();
        deadlines.runDue(now, Integer.MAX_VALUE, resource -> {
            met.add(resource.name.text());
            return 1;
        });
        return met;
    }
}
