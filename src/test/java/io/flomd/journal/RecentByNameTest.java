package io.flomd.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.ResourceName;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecentByNameTest {
    private static final int CAPACITY = RecentByName.MIN_OVERLOAD;
    private static final int MAX_PER_NAME = 10;
    private static final ResourceName QUIET = ResourceName.of("quiet");

    private record Item(ResourceName name, long micros) {}

    private int slots;
    private long nowMicros = RecentByName.WINDOW_MICROS;
    private int indexed;
    private int evictions;
    private final RecentByName<Item> store = newStore();
    private final Occurrences seen = new Occurrences();

    @Test
    void returnsNewestItemEvenWhenStoreIsFloodedWithDistinctNames() {
        addToDistinctNames(10 * CAPACITY);

        Item latest = add(QUIET);

        assertThat(store.get(QUIET).items()).containsExactly(latest);
        assertThat(store.completeSinceMicros()).isEqualTo(latest.micros - CAPACITY);
        assertThat(evictions).isEqualTo(9 * CAPACITY + 1);
    }

    @Test
    void stopsIndexingNewEntriesWhenFloodedWithDistinctResourceNames() {
        addToDistinctNames(10 * CAPACITY);

        assertThat(indexed).isEqualTo(2 * CAPACITY);
    }

    @Test
    void journalIndexesNewItemsImmediatelyAgainOnceBurstOfWritesIsOver() {
        addToDistinctNames(10 * CAPACITY);
        for (int window = 0; window < 2; window++) {
            nowMicros += RecentByName.WINDOW_MICROS;
            add(QUIET);
        }

        assertThat(indexed).isEqualTo(3 * CAPACITY + 2);
    }

    @Test
    void keepsHistoryOfQuietResourceWhenAnotherResourceIsVeryBusy() {
        Item quiet = add(QUIET);

        for (int i = 0; i < 10 * CAPACITY; i++) {
            add(ResourceName.of("busy"));
        }

        assertThat(store.get(QUIET).items()).containsExactly(quiet);
        assertThat(evictions).isZero();
    }

    @Test
    void journalHasNoGapsInTimeRangeThatItClaimsToCover() {
        Seeds.checkEach(20, random -> {
            RecentByName<Item> checked = newStore();
            List<Item> added = new ArrayList<>();
            for (int burst = 0; burst < 10; burst++) {
                addBurst(random, checked, added);
                if (random.nextBoolean()) {
                    checkComplete(checked, added, added.get(added.size() - 1).name);
                }
            }
        });
        seen.require("a dropped item", "a covered item");
    }

    private void addBurst(Random random, RecentByName<Item> to, List<Item> added) {
        nowMicros += random.nextLong(RecentByName.WINDOW_MICROS);
        int names = 1 << random.nextInt(13);
        for (int left = 1 + random.nextInt(5 * CAPACITY); left > 0; left--) {
            Item item = new Item(ResourceName.of("name" + random.nextInt(names)), ++nowMicros);
            added.add(item);
            to.add(item);
        }
    }

    private void checkComplete(RecentByName<Item> checked, List<Item> added, ResourceName name) {
        RecentByName.Entry<Item> entry = checked.get(name);
        long sinceMicros = Math.max(checked.completeSinceMicros(), entry.droppedMicros);
        added.stream()
                .filter(item -> item.name.equals(name))
                .forEach(item -> seen.note(item.micros > sinceMicros ? "a covered item" : "a dropped item"));
        assertThat(entry.items())
                .endsWith(added.stream()
                        .filter(item -> item.name.equals(name) && item.micros > sinceMicros)
                        .toArray(Item[]::new));
    }

    @Test
    void reusesTheSlotsOfDroppedItems() {
        for (int i = 0; i < CAPACITY; i++) {
            add(QUIET);
        }
        assertThat(slots).isEqualTo(MAX_PER_NAME + 1);

        addToDistinctNames(20 * CAPACITY);
        assertThat(slots).isLessThanOrEqualTo(2 * CAPACITY + 1);
    }

    private final class ItemSlot implements Slot<Item> {
        private Item item;

        ItemSlot() {
            slots++;
        }

        @Override
        public void set(Item next) {
            item = next;
        }

        @Override
        public Item get() {
            return item;
        }
    }

    private RecentByName<Item> newStore() {
        return new RecentByName<>(
                CAPACITY,
                MAX_PER_NAME,
                names -> new ItemSlot(),
                this::countIndexed,
                Item::micros,
                0,
                () -> {},
                () -> evictions++);
    }

    private ResourceName countIndexed(Item item) {
        indexed++;
        return item.name;
    }

    private Item add(ResourceName name) {
        Item item = new Item(name, ++nowMicros);
        store.add(item);
        return item;
    }

    private void addToDistinctNames(int count) {
        for (int i = 0; i < count; i++) {
            add(ResourceName.of("name" + i));
        }
    }
}
