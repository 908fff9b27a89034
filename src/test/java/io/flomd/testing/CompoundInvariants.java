package io.flomd.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the guarantees of compound requests that must hold regardless of the order of grants. The checks use only the
 * commands, effects and views of a table, and do not depend on the reference table.
 */
public final class CompoundInvariants {
    private static final Pattern FILED = Pattern.compile("(.*)~(\\d+)(.*)");

    private final Map<Id, AcquireRequest> requests = new HashMap<>();
    private final Set<ResourceName> requestedNames = new HashSet<>();
    private final Set<Id> waiting = new HashSet<>();
    private final Set<Id> granted = new HashSet<>();
    /** Requests that were refused or withdrawn. */
    private final Set<Id> failed = new HashSet<>();

    private final Set<Id> lost = new HashSet<>();
    /**
     * Maps the token of each lock to the tokens of the locks that its request declared as already held by the
     * requester.
     */
    private final Map<Long, List<Long>> beside = new HashMap<>();
    /** Maps the token of each current or former child lock to the token of its parent. */
    private final Map<Long, Long> parents = new HashMap<>();

    private record Id(SessionId session, long number) {}

    /** @param hasOverdueWork whether this command left unfinished work that the next command will continue */
    public void check(LockCommand command, List<LockEffect> effects, LockView view, boolean hasOverdueWork) {
        if (command instanceof LockCommand.Acquire acquire) {
            onRequest(new Id(acquire.session(), acquire.number()), acquire.request(), effects, true);
        } else if (command instanceof LeaseCommand.Acquire acquire) {
            onRequest(new Id(acquire.key().session(), acquire.number()), acquire.request(), effects, false);
        }
        effects.forEach(this::follow);
        List<LockView.Holder> holders = view.resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .toList();
        List<LockView.Waiter> waiters = Stream.concat(
                        view.resources().stream().flatMap(resource -> resource.waiters().stream()),
                        view.awaitingCreation().stream())
                .toList();
        checkExclusion(holders);
        checkRequests(holders, waiters, hasOverdueWork);
        Stream.concat(
                        holders.stream().map(LockView.Holder::name),
                        waiters.stream().map(LockView.Waiter::name))
                .filter(name -> parentIn(name) != 0)
                .forEach(child -> assertTrue(
                        holders.stream().anyMatch(holder -> holder.token() == parentIn(child)),
                        () -> child + " has no parent"));
    }

    /** Whether the client has been told that it has all locks of the request. */
    public boolean isGranted(LockView.Holder holder) {
        return holder.session().isKept() || granted.contains(new Id(holder.session(), holder.request()));
    }

    /** Returns the task that has made the request, or null. */
    public @Nullable String taskOf(SessionId session, long number) {
        AcquireRequest request = requests.get(new Id(session, number));
        return request == null ? null : request.task();
    }

    private void onRequest(Id id, AcquireRequest request, List<LockEffect> effects, boolean isOfConnection) {
        long answers = effects.stream()
                .filter(effect -> id.equals(firstAnswerTo(effect)))
                .count();
        if (answers > 0) {
            assertNull(requests.put(id, request), "the request is answered again");
            request.parts().forEach(part -> requestedNames.add(part.resource()));
        }
        // A request gets exactly one immediate answer. It may get none if its session is closed or if it is a lease
        // request, which can be a repetition.
        assertTrue(answers == 1 || (answers == 0 && (effects.isEmpty() || !isOfConnection)), "number of first answers");
    }

    private static @Nullable Id firstAnswerTo(LockEffect effect) {
        if (effect instanceof LockEffect.Granted answer && answer.immediate()) {
            return new Id(answer.session(), answer.request());
        } else if (effect instanceof LockEffect.AllGranted answer && answer.immediate()) {
            return new Id(answer.session(), answer.request());
        } else if (effect instanceof LockEffect.Enqueued answer && answer.immediate()) {
            return new Id(answer.session(), answer.request());
        } else if (effect instanceof LockEffect.Refused answer && answer.immediate()) {
            return new Id(answer.session(), answer.request());
        }
        return effect instanceof LockEffect.AwaitsCreation answer ? new Id(answer.session(), answer.request()) : null;
    }

    private void follow(LockEffect effect) {
        Id answered = firstAnswerTo(effect);
        if (answered != null) {
            waiting.add(answered);
        }
        if (effect instanceof LockEffect.OfPart part && part.effect() instanceof LockEffect.Granted grant) {
            AcquireRequest request = Objects.requireNonNull(requests.get(new Id(grant.session(), grant.request())));
            beside.put(grant.token(), Objects.requireNonNull(request.compound()).beside());
            parents.put(grant.token(), parentIn(grant.resource()));
        } else if (effect instanceof LockEffect.Granted grant && grant.session().isKept()) {
            parents.put(grant.token(), parents.get(grant.session().counter()));
        } else if (effect instanceof LockEffect.Granted grant) {
            decide(new Id(grant.session(), grant.request()), granted);
        } else if (effect instanceof LockEffect.AllGranted grant) {
            decide(new Id(grant.session(), grant.request()), granted);
            assertTrue(
                    grant.locks().stream().allMatch(lock -> lock.token() > 0 && parentIn(lock.name()) == 0), "locks");
        } else if (effect instanceof LockEffect.Refused refused) {
            decide(new Id(refused.session(), refused.request()), failed);
        } else if (effect instanceof LockEffect.WaitEnded over) {
            // A WaitEnded effect may follow a refusal of the same request, so the request may already be marked as
            // failed.
            waiting.remove(new Id(over.session(), over.request()));
            failed.add(new Id(over.session(), over.request()));
        } else if (effect instanceof LockEffect.Enqueued queued) {
            assertTrue(waiting.contains(new Id(queued.session(), queued.request())), () -> "unexpected " + effect);
        } else if (effect instanceof LockEffect.Lost loss) {
            Id id = new Id(loss.session(), loss.request());
            assertTrue(granted.contains(id) && lost.add(id), () -> "unexpected " + effect);
        } else if (effect instanceof LockEffect.SessionEnded over) {
            waiting.removeIf(id -> id.session.equals(over.session()));
            requests.keySet().stream()
                    .filter(id -> id.session.equals(over.session()))
                    .forEach(failed::add);
        }
    }

    private void decide(Id id, Set<Id> outcome) {
        assertTrue(waiting.remove(id), () -> id + " has a second outcome, or one before its first answer");
        outcome.add(id);
    }

    private void checkRequests(List<LockView.Holder> holders, List<LockView.Waiter> waiters, boolean hasOverdueWork) {
        List<Id> queued = waiters.stream()
                .map(waiter -> new Id(waiter.session(), waiter.request()))
                .toList();
        assertEquals(queued.size(), Set.copyOf(queued).size(), "two parts of a request wait");
        assertTrue(waiting.containsAll(queued), "a request waits after its outcome");
        assertTrue(
                hasOverdueWork || queued.containsAll(waiting), "a request has neither an outcome nor a waiting part");
        Map<Id, Integer> counts = new HashMap<>();
        holders.stream()
                .filter(holder -> !holder.session().isKept())
                .forEach(holder -> counts.merge(new Id(holder.session(), holder.request()), 1, Integer::sum));
        counts.forEach((id, count) -> {
            assertFalse(failed.contains(id), () -> id + " has left a lock");
            if (!waiting.contains(id) && !lost.contains(id)) {
                assertEquals(Objects.requireNonNull(requests.get(id)).parts().size(), count, () -> "locks of " + id);
            }
        });
    }

    private void checkExclusion(List<LockView.Holder> holders) {
        Map<ResourceName, Integer> units = new HashMap<>();
        for (LockView.Holder one : holders) {
            ResourceName name = requested(one.name());
            if (!name.type().hasModes() && name.equals(one.name())) {
                int demand = name.type() == ResourceType.NUMERIC ? one.quantity() : Math.max(1, one.quantity());
                assertTrue(
                        units.merge(name, demand, Integer::sum) <= StatelessRules.slots(name),
                        () -> name + " is overdrawn");
            }
            for (LockView.Holder other : holders) {
                boolean areSiblings = parentIn(one.name()) != 0 && parentIn(one.name()) == parentIn(other.name());
                boolean conflict = StatelessRules.related(name, requested(other.name()))
                        && !StatelessRules.compatible(one.mode(), other.mode())
                        && (name.type().hasModes() || areSiblings);
                assertTrue(
                        one.token() == other.token() || !conflict || admits(one, other) || admits(other, one),
                        () -> one + " conflicts with " + other);
            }
        }
    }

    /**
     * Whether {@code one} may be held together with {@code other}. This is allowed if {@code one} is the parent of
     * {@code other}, an upgrade of {@code other}, or an upgrade of that lock's parent.
     */
    private boolean admits(LockView.Holder one, LockView.Holder other) {
        List<Long> own = beside.getOrDefault(one.token(), List.of());
        return parentIn(other.name()) == one.token()
                || own.contains(other.token())
                || own.contains(parents.getOrDefault(other.token(), 0L));
    }

    private static long parentIn(ResourceName filed) {
        Matcher matcher = FILED.matcher(filed.text());
        return matcher.matches() ? Long.parseLong(matcher.group(2)) : 0;
    }

    /**
     * Converts the internal name of a lock to the name that the client requested. A trace must not use both {@code /a}
     * and {@code a}, because the result would be ambiguous.
     */
    private ResourceName requested(ResourceName filed) {
        String path = FILED.matcher(filed.text()).replaceFirst("$1$3");
        return requestedNames.stream()
                .filter(name -> name.text().equals(path) || ("/" + name.text()).equals(path))
                .findFirst()
                .orElseThrow();
    }
}
