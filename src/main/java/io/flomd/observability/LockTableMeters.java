package io.flomd.observability;

import io.flomd.engine.EngineObserver;
import io.flomd.engine.HoldEnds;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionEnd;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.TableLimit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Counts and times events in the lock table; {@link LockTableGauges} shows its contents. Each node counts only its own
 * connections and the effects of its own commands on leases, so adding up the values of all nodes gives the total for
 * the cluster. The engine calls this class while it holds its lock, so all meters are registered in advance, and
 * nothing blocks.
 */
public final class LockTableMeters implements EngineObserver {
    private enum Answer {
        GRANTED,
        ENQUEUED,
        AWAITS_CREATION
    }

    private static final int EVERY_NODE = -1;

    private final Meters meters;
    /** Counters of requests, by resource type, lock mode and first answer. */
    private final Map<ResourceType, Map<LockMode, Map<Enum<?>, SafeCounter>>> requests;

    private final Map<ResourceType, SafeCounter> waitsAbandoned;
    private final Map<ResourceType, SafeCounter> waitsRefused;
    private final Map<ResourceType, SafeCounter> waits;
    private final Map<ResourceType, SafeCounter> holds;
    private final Map<ResourceType, SafeCounter> holdsLost;
    /** Node whose sessions are counted. */
    private int node = EVERY_NODE;

    private boolean isLocalCommand = true;

    public LockTableMeters(Meters meters) {
        this.meters = meters;
        List<Enum<?>> answers = new ArrayList<>(List.of(Answer.values()));
        for (Refusal refusal : Refusal.values()) {
            TableLimit limit = refusal.limit();
            if (limit != null) {
                meters.registerLimit(limit.key());
            }
            if (refusal.kind() != Refusal.Kind.WAIT_ENDED && refusal.kind() != Refusal.Kind.NO_LEASE) {
                answers.add(refusal);
            }
        }
        requests = perType(type -> {
            Map<LockMode, Map<Enum<?>, SafeCounter>> byMode = new EnumMap<>(LockMode.class);
            for (LockMode mode : type.hasModes() ? LockMode.values() : new LockMode[] {LockMode.EX}) {
                Map<Enum<?>, SafeCounter> byAnswer = new HashMap<>();
                for (Enum<?> answer : answers) {
                    String word = MeterNames.of(answer);
                    byAnswer.put(answer, meters.counter(LockMeters.REQUESTS, type.word(), mode.name(), word));
                }
                byMode.put(mode, byAnswer);
            }
            return byMode;
        });
        waitsAbandoned = perType(type -> meters.counter(LockMeters.WAITS_ENDED, type.word(), "abandoned"));
        waitsRefused = perType(type -> meters.counter(LockMeters.WAITS_ENDED, type.word(), "refused"));
        waits = perType(type -> meters.timer(LockMeters.WAIT, type.word()));
        holds = perType(type -> meters.timer(LockMeters.HOLD, type.word()));
        holdsLost = perType(type -> meters.counter(LockMeters.HOLDS_LOST, type.word()));
    }

    private static <T> Map<ResourceType, T> perType(Function<ResourceType, T> factory) {
        Map<ResourceType, T> byType = new EnumMap<>(ResourceType.class);
        for (ResourceType type : ResourceType.values()) {
            byType.put(type, factory.apply(type));
        }
        return byType;
    }

    @Override
    public void onApplied(LockCommand command, List<LockEffect> effects) {
        Set<SessionId> orphans = sessionsOfFailedNodes(command, effects);
        HoldEnds ends = HoldEnds.in(effects);
        // Use an index, because an iterator would allocate an object for each command.
        for (int i = 0; i < effects.size(); i++) {
            LockEffect effect = effects.get(i);
            if (isCountedHere(effect.session(), orphans)) {
                count(effect);
                if (ends.lossOf(effect) != null) {
                    of(holdsLost, Objects.requireNonNull(effect.resource())).increment();
                }
            }
        }
    }

    /**
     * Returns the sessions that ended or stopped waiting because their node was lost. That node cannot count them, so
     * the leader does.
     */
    private static Set<SessionId> sessionsOfFailedNodes(LockCommand command, List<LockEffect> effects) {
        Set<SessionId> sessions = Set.of();
        for (int i = 0; i < effects.size(); i++) {
            SessionId session = effects.get(i).session();
            boolean hasEnded =
                    effects.get(i) instanceof LockEffect.SessionEnded ended && ended.end() == SessionEnd.NODE_LOST;
            if (session != null
                    && (hasEnded
                            || (command instanceof LockCommand.LoseSessions lost
                                    && lost.nodeId() == session.nodeId()))) {
                sessions = sessions.isEmpty() ? new HashSet<>() : sessions;
                sessions.add(session);
            }
        }
        return sessions;
    }

    private boolean isCountedHere(@Nullable SessionId session, Set<SessionId> orphans) {
        if (session == null
                || session.isLease()
                || session.isKept()
                || session.isAbsent()
                || orphans.contains(session)) {
            return isLocalCommand;
        }
        return node == EVERY_NODE || session.nodeId() == node;
    }

    @Override
    public void onOrigin(boolean isLocal) {
        isLocalCommand = isLocal;
    }

    @Override
    public void onNode(int own) {
        node = own;
    }

    /**
     * Updates the meters for one effect. An effect is ignored if a gauge already shows its result, or if a later effect
     * is counted in its place.
     */
    private void count(LockEffect effect) {
        if (effect instanceof LockEffect.Granted granted) {
            if (granted.immediate()) {
                count(granted.resource(), granted.mode(), Answer.GRANTED);
            } else {
                of(waits, granted.resource()).add(TimeUnit.MICROSECONDS.toNanos(granted.waitedMicros()));
            }
        } else if (effect instanceof LockEffect.Released released) {
            of(holds, released.resource()).add(TimeUnit.MICROSECONDS.toNanos(released.heldMicros()));

        } else if (effect instanceof LockEffect.Enqueued enqueued && enqueued.immediate()) {
            count(enqueued.resource(), enqueued.mode(), Answer.ENQUEUED);
        } else if (effect instanceof LockEffect.AwaitsCreation waiting) {
            count(waiting.resource(), waiting.mode(), Answer.AWAITS_CREATION);
        } else if (effect instanceof LockEffect.Refused refused) {
            countLimit(refused.refusal());
            if (refused.immediate()) {
                count(refused.resource(), refused.mode(), refused.refusal());
            } else {
                of(waitsRefused, refused.resource()).increment();
            }
        } else if (effect instanceof LockEffect.WaitEnded ended) {
            of(waitsAbandoned, ended.resource()).increment();
        } else if (effect instanceof LockEffect.LeaseReply reply && reply.request() == 0) {
            countLimit(reply.refusal());
        }
    }

    private void countLimit(@Nullable Refusal refusal) {
        TableLimit limit = refusal == null ? null : refusal.limit();
        if (limit != null) {
            meters.limitReached(limit.key());
        }
    }

    /**
     * Counts the answer to a request. If the resource type has no lock modes, the request is counted under the mode EX.
     */
    private void count(ResourceName resource, LockMode mode, Enum<?> answer) {
        LockMode counted = resource.type().hasModes() ? mode : LockMode.EX;
        Map<Enum<?>, SafeCounter> byAnswer =
                Objects.requireNonNull(of(requests, resource).get(counted));
        Objects.requireNonNull(byAnswer.get(answer)).increment();
    }

    private static <T> T of(Map<ResourceType, T> byType, ResourceName resource) {
        @Nullable T found = byType.get(resource.type());
        return Objects.requireNonNull(found);
    }
}
