package io.flomd.table.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;

class AppendListTest {
    private static final int MANY = 100_000;

    private final AppendList<Numbered> list = new AppendList<>();

    @Test
    void behavesLikeSortedMap() {
        Random random = new Random(7);
        TreeMap<Long, Numbered> expected = new TreeMap<>();
        long number = 0;
        long lowest = 0;
        for (int step = 0; step < 5000; step++) {
            boolean grows = step % 1000 < 500;
            if (expected.isEmpty() || random.nextInt(10) < (grows ? 7 : 3)) {
                List<Numbered> added = new ArrayList<>();
                if (random.nextInt(10) == 0) {
                    // Add some entries that sort before the existing ones, as waiters with a priority do.
                    added.add(new Numbered(--lowest));
                    added.add(new Numbered(number + 1));
                } else {
                    added.add(new Numbered(number + 1 + random.nextInt(5)));
                }
                list.add(added, entry -> entry.number);
                added.forEach(entry -> expected.put(entry.number, entry));
                number = expected.lastKey();
            } else {
                List<Numbered> all = new ArrayList<>(expected.values());
                Numbered gone = all.get(random.nextInt(all.size()));
                list.remove(gone);
                expected.remove(gone.number);
            }
            assertThat(list.size()).isEqualTo(expected.size());
            assertThat(list.isEmpty()).isEqualTo(expected.isEmpty());
            assertThat(list).containsExactlyElementsOf(expected.values());
            long after = random.nextInt((int) number + 2);
            assertThat(list.after(after, entry -> entry.number))
                    .containsExactlyElementsOf(expected.tailMap(after, false).values());
        }
    }

    @Test
    void findsEntryInLongListWithoutLinearSearch() {
        List<Numbered> all = new ArrayList<>();
        for (int i = 0; i < MANY; i++) {
            all.add(new Numbered(i));
            list.add(all.get(i));
        }
        for (int i = 1000; i < MANY / 2; i++) {
            list.remove(all.get(i));
        }
        int[] compared = {0};
        Iterable<Numbered> after = list.after(500, entry -> {
            compared[0]++;
            return entry.number;
        });
        assertThat(after.iterator().next().number).isEqualTo(501);
        assertThat(compared[0]).isLessThan(20);
        assertThat(StreamSupport.stream(after.spliterator(), false).count()).isEqualTo(MANY / 2 + 499);
    }

    @Test
    void staysSortedWhenManyEntriesAreInsertedBetweenExistingOnes() {
        List<Numbered> odd = new ArrayList<>();
        for (int i = 0; i < 40; i += 2) {
            list.add(new Numbered(i));
            odd.add(new Numbered(i + 1));
        }

        list.add(odd, entry -> entry.number);

        assertThat(list)
                .extracting(entry -> entry.number)
                .containsExactlyElementsOf(LongStream.range(0, 40).boxed().toList());
        odd.forEach(list::remove);
        assertThat(list).hasSize(20).allMatch(entry -> entry.number % 2 == 0);
    }

    @Test
    void rejectsRemovalOfAbsentEntry() {
        Numbered entry = new Numbered(1);
        assertThatThrownBy(() -> list.remove(entry)).isInstanceOf(IllegalStateException.class);
        list.add(entry);
        AppendList<Numbered> other = new AppendList<>();
        assertThatThrownBy(() -> other.remove(entry)).isInstanceOf(IllegalStateException.class);
        list.remove(entry);
        assertThatThrownBy(() -> list.remove(entry)).isInstanceOf(IllegalStateException.class);
        assertThat(list.iterator().hasNext()).isFalse();
        assertThatThrownBy(() -> list.iterator().next()).isInstanceOf(java.util.NoSuchElementException.class);
    }

    private static final class Numbered extends AppendList.Entry {
        private final long number;

        Numbered(long number) {
            this.number = number;
        }
    }
}
