package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.flomd.client.HoldRecord.Use;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares {@link HoldRecord} with a plain list of uses, under random steps. */
class HoldRecordTest {
    private static final List<ResourceName> NAMES = Stream.of(
                    "/a", "/a/b", "/a/b/c", "/a/bc", "/a/é", "/a.b", "/ab", "a")
            .map(ResourceName::of)
            .toList();

    private static final class Grant implements HoldRecord.Held {
        final List<ResourceName> names;
        final LockMode mode;
        final long token;
        LockLoss loss;

        /** The greatest token that was returned for a name that overlaps this lock. */
        long seen;

        Grant(List<ResourceName> names, LockMode mode, long token) {
            this.names = names;
            this.mode = mode;
            this.token = token;
        }

        @Override
        public List<ResourceName> names() {
            return names;
        }

        @Override
        public boolean covers(LockRequest part) {
            return mode.covers(part.mode()) && names.stream().anyMatch(part.resource()::isSameOrBelow);
        }

        @Override
        public LockLoss loss() {
            return loss;
        }

        @Override
        public long token() {
            return token;
        }
    }

    private final HoldRecord<Grant> holds = new HoldRecord<>();
    private final List<Use<Grant>> model = new ArrayList<>();
    private final Random random = new Random(1);
    private long tokens;
    private int refusals;
    private int reentries;

    @Test
    void matchesListOfUses() {
        for (int step = 0; step < 20_000; step++) {
            int choice = random.nextInt(20);
            if (model.isEmpty() || choice < 9) {
                enter(LockRequest.of(any(NAMES)).withMode(any(List.of(LockMode.PR, LockMode.EX))));
            } else if (choice < 17) {
                leave(any(model));
            } else if (choice < 19) {
                checkToken(any(model).lock());
            } else {
                any(model).lock().loss = LockLoss.CLOSED;
            }
            assertThat(holds.isEmpty()).isEqualTo(model.isEmpty());
        }
        assertThat(List.of(refusals, reentries)).allMatch(count -> count > 100);
    }

    private void enter(LockRequest request) {
        List<Grant> related = overlapping(request.resource());
        assertThat(holds.overlapping(request.resource())).containsExactlyInAnyOrderElementsOf(related);
        if (related.stream().anyMatch(lock -> lock.loss != null)) {
            assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> holds.covering(request));
            refusals++;
            return;
        }
        List<Grant> covering =
                related.stream().filter(lock -> lock.covers(request)).toList();
        assertThat(holds.covering(request)).containsExactlyInAnyOrderElementsOf(covering);
        reentries += covering.isEmpty() ? 0 : 1;
        Grant lock = covering.isEmpty()
                ? new Grant(List.of(request.resource(), any(NAMES)), request.mode(), ++tokens)
                : any(covering);
        Use<Grant> use = new Use<>(lock, request.mode());
        holds.enter(use);
        model.add(use);
        checkToken(lock);
    }

    private void leave(Use<Grant> use) {
        assertThat(holds.neededMode(use.lock()))
                .isEqualTo(model.contains(new Use<>(use.lock(), LockMode.EX)) ? LockMode.EX : LockMode.PR);
        model.remove(use);
        assertThat(holds.leave(use)).isEqualTo(model.stream().noneMatch(other -> other.lock() == use.lock()));
    }

    private void checkToken(Grant lock) {
        long token = holds.token(List.of(lock));
        assertThat(token).isBetween(lock.token, tokens);
        for (ResourceName name : lock.names) {
            for (Grant other : overlapping(name)) {
                assertThat(token).isGreaterThanOrEqualTo(other.seen);
                other.seen = token;
            }
        }
    }

    private List<Grant> overlapping(ResourceName name) {
        return model.stream()
                .map(Use::lock)
                .distinct()
                .filter(lock -> lock.names.stream().anyMatch(own -> own.isSameOrBelow(name) || name.isSameOrBelow(own)))
                .toList();
    }

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    @Test
    void examinesOnlyOverlappingLocksOfLargeBatch() {
        for (int i = 0; i < 4000; i++) {
            holds.enter(new Use<>(new Grant(List.of(ResourceName.of("/rows/" + i)), LockMode.EX, i), LockMode.EX));
        }
        assertThat(holds.overlapping(ResourceName.of("/rows/1"))).hasSize(1);
    }
}
