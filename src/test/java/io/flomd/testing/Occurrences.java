package io.flomd.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.table.LockTable;
import io.flomd.table.model.Delivery;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Collects what has happened in all seeds of a randomized test, so that the test fails if its input never reaches the
 * cases that it judges. An event is a text, an enum constant or a class. This class is thread-safe.
 */
public final class Occurrences {
    /** A lock was granted to a request that had to wait. */
    public static final String LATE_GRANT = "a grant to a waiter";

    public static final String LEASE_ENDED_BY_RECOVERY = "a recovery that ends a lease";
    public static final String UNCONFIRMED_DELIVERY = "a grant that was sent but not received";
    public static final String WITHDRAWN_WAITER = "a waiter that has left with its process";
    public static final String OVERDUE_WORK = "work that a command has left for later";

    private final Set<Object> events = ConcurrentHashMap.newKeySet();

    public void note(Object event) {
        events.add(event);
    }

    public void noteIf(boolean hasHappened, Object event) {
        if (hasHappened) {
            note(event);
        }
    }

    /** Notes the class of each effect, and its refusal, lease status or kind of session end. Returns the effects. */
    public List<LockEffect> noteEffects(List<LockEffect> effects) {
        for (LockEffect effect : effects) {
            note(effect.getClass());
            if (effect instanceof LockEffect.Granted grant) {
                noteIf(!grant.immediate(), LATE_GRANT);
            } else if (effect instanceof LockEffect.Refused refused) {
                note(refused.refusal());
            } else if (effect instanceof LockEffect.SessionEnded ended) {
                note(ended.end());
            } else if (effect instanceof LockEffect.LeaseReply reply) {
                note(reply.status());
            }
        }
        return effects;
    }

    /** Applies a command, and notes its effects and the events that only the table shows. Returns the effects. */
    public List<LockEffect> apply(LockTable table, LockCommand command) {
        List<LockEffect> effects = noteEffects(table.apply(command));
        noteIf(table.hasOverdueWork(), OVERDUE_WORK);
        noteIf(
                command instanceof LockCommand.Recover
                        && effects.stream().anyMatch(LockEffect.SessionEnded.class::isInstance),
                LEASE_ENDED_BY_RECOVERY);
        noteIf(
                command instanceof LeaseCommand.Deliver sent
                        && table.delivery(sent.key(), sent.number()) == Delivery.SENT,
                UNCONFIRMED_DELIVERY);
        noteIf(
                command instanceof LeaseCommand.Withdraw
                        && effects.stream().anyMatch(LockEffect.WaitEnded.class::isInstance),
                WITHDRAWN_WAITER);
        return effects;
    }

    /** Asserts that each event has happened, unless {@code -Dseed} selects a single seed, which cannot reach all. */
    public void require(Object... expected) {
        if (!Seeds.isSingle()) {
            assertThat(events).as("what the random input has exercised").contains(expected);
        }
    }
}
