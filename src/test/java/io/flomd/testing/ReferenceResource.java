package io.flomd.testing;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.LeasedLock;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.testing.TimestampRules.Moment;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One resource of the reference table. It stores plain lists and answers every question by scanning them. */
final class ReferenceResource {
    private static final int LEVELS_OVERTAKEN = 200;

    final ResourceName name;
    final int lifespanMillis;
    /** The source address that created the resource, or null if there was no limit per source at that time. */
    @Nullable
    String createdFrom;

    final List<ReferenceRequest.Holder> holders = new ArrayList<>();
    final List<ReferenceRequest> waiters = new ArrayList<>();
    /**
     * When the resource is removed, in microseconds since the epoch, or {@link Long#MAX_VALUE} while a session is
     * attached.
     */
    long idleDeadlineMicros = Long.MAX_VALUE;

    private final List<ReferenceRequest.Holder> everyGrant = new ArrayList<>();
    /** The grants that count as overtakes, because they were made while the overtaking limit was enabled. */
    private final List<CountedGrant> countedGrants = new ArrayList<>();
    /** Cache of how often each waiter was overtaken. It is cleared after each counted grant. */
    private final Map<ReferenceRequest, Long> overtakings = new IdentityHashMap<>();

    private final List<String> returnedValues = new ArrayList<>();
    private long freshValues;
    private int grantsByPriority;
    /** The time of the last grant. Only timestamp resources use it. */
    private @Nullable Moment lastGrant;

    /**
     * A grant that counts toward the overtaking limit of earlier waiters.
     *
     * @param below the descendant paths whose waiters are also considered overtaken by this grant
     */
    private record CountedGrant(ReferenceRequest request, Set<List<String>> below) {
        boolean overtakes(ReferenceRequest waiter) {
            return waiter.isBefore(request)
                    && StatelessRules.related(request.name(), waiter.name())
                    && (!isBelow(waiter, request) || below.contains(StatelessRules.levels(waiter.name())));
        }
    }

    ReferenceResource(ResourceName name, int lifespanMillis) {
        this.name = name;
        this.lifespanMillis = lifespanMillis;
    }

    /** Whether the resource could not satisfy the request even if no lock were held. */
    boolean isImpossible(ReferenceRequest request) {
        String element = request.asked().options().element();
        return switch (name.type()) {
            case NUMERIC -> request.quantity() > name.capacity();
            case SET ->
                element == null
                        ? request.elements() > StatelessRules.slots(name)
                        : request.elements() > 1
                                || !StatelessRules.elements(name).contains(element);
            case SIMPLE, HIERARCHICAL, SEQUENCE, TIMESTAMP -> false;
        };
    }

    boolean isGrantable(ReferenceRequest request, int maxOvertakes, long nowMicros, ZoneId zone) {
        if (isUpgrade(request)) {
            return fitsWith(
                            holders.stream()
                                    .filter(holder -> !request.isBeside(holder))
                                    .toList(),
                            request)
                    && mayUpgradeOvertake(request, maxOvertakes);
        }
        return fitsWith(holders, request) && hasElementNow(nowMicros, zone) && mayOvertake(request, maxOvertakes);
    }

    private boolean isUpgrade(ReferenceRequest request) {
        return request.whole() != null && holders.stream().anyMatch(request::isBeside);
    }

    /**
     * Whether an upgrade may overtake the waiters ahead of it. Normally it may not overtake a barrier, which is a
     * waiter with a priority or at the overtaking limit. However, if the upgrade's own locks block a barrier, it may
     * overtake that barrier and all later waiters.
     */
    private boolean mayUpgradeOvertake(ReferenceRequest request, int maxOvertakes) {
        return waiters.stream()
                .filter(waiter -> waiter.isBefore(request) && mustNotBeOvertaken(waiter, maxOvertakes))
                .takeWhile(
                        waiter -> holders.stream().noneMatch(own -> request.isBeside(own) && isInTheWay(own, waiter)))
                .noneMatch(waiter -> StatelessRules.related(waiter.name(), request.name()));
    }

    /**
     * Whether the resource can issue a value now. This is always true, except that a timestamp resource issues only one
     * value per interval.
     */
    boolean hasElementNow(long nowMicros, ZoneId zone) {
        return name.type() != ResourceType.TIMESTAMP || isNewElement(nowMicros, zone);
    }

    private boolean mayOvertake(ReferenceRequest request, int maxOvertakes) {
        return waiters.stream()
                .filter(waiter -> waiter.isBefore(request))
                .filter(waiter -> StatelessRules.related(waiter.name(), request.name()))
                .noneMatch(waiter -> mustNotBeOvertaken(waiter, maxOvertakes));
    }

    /**
     * Whether later requests must not overtake this waiter, because it has a priority or has reached the overtaking
     * limit. A waiter for a specific set element can always be overtaken.
     */
    private boolean mustNotBeOvertaken(ReferenceRequest waiter, int maxOvertakes) {
        return waiter.asked().options().element() == null
                && (waiter.priority() > 0 || (maxOvertakes >= 0 && overtakings(waiter) >= maxOvertakes));
    }

    /**
     * Whether the session's own locks are enough to block the request. This never applies to a lease, whose requests
     * are independent.
     */
    boolean waitsForItself(ReferenceRequest request) {
        List<ReferenceRequest.Holder> own = request.session().isLease() ? List.of() : holdersOf(request.session());
        return !own.isEmpty() && !isUpgrade(request) && !fitsWith(own, request);
    }

    /**
     * Whether the request would wait forever behind an earlier waiter. This happens if the waiter must not be
     * overtaken, and is itself blocked by locks that the request's session holds.
     */
    boolean isBehindWaiterForIts(ReferenceRequest request, int maxOvertakes) {
        List<ReferenceRequest.Holder> own = request.session().isLease() ? List.of() : holdersOf(request.session());
        return !own.isEmpty()
                && !isUpgrade(request)
                && waiters.stream()
                        .filter(waiter -> waiter.isBefore(request))
                        .filter(waiter -> StatelessRules.related(waiter.name(), request.name()))
                        .filter(waiter -> mustNotBeOvertaken(waiter, maxOvertakes))
                        .anyMatch(waiter -> !fitsWith(own, waiter));
    }

    /** Returns how many later requests for related names were granted while the overtaking limit was enabled. */
    private long overtakings(ReferenceRequest waiter) {
        return overtakings.computeIfAbsent(
                waiter,
                late -> countedGrants.stream()
                        .filter(grant -> grant.overtakes(late))
                        .count());
    }

    private static boolean isBelow(ReferenceRequest one, ReferenceRequest other) {
        return one.name().type() == ResourceType.HIERARCHICAL
                && StatelessRules.levels(one.name()).size()
                        > StatelessRules.levels(other.name()).size();
    }

    /**
     * Returns up to 200 descendant paths of the request's name that have an earlier waiter in their subtree. The paths
     * are ordered by the arrival of their oldest waiter.
     */
    private Set<List<String>> overtakenBelow(ReferenceRequest request) {
        Map<List<String>, Long> firstArrivals = new HashMap<>();
        for (ReferenceRequest waiter : waiters) {
            if (waiter.isBefore(request)
                    && isBelow(waiter, request)
                    && StatelessRules.related(waiter.name(), request.name())) {
                List<String> levels = StatelessRules.levels(waiter.name());
                for (int i = StatelessRules.levels(request.name()).size() + 1; i <= levels.size(); i++) {
                    firstArrivals.merge(levels.subList(0, i), waiter.order(), Math::min);
                }
            }
        }
        return firstArrivals.entrySet().stream()
                .sorted(Map.Entry.<List<String>, Long>comparingByValue()
                        .thenComparing(entry -> entry.getKey().size()))
                .limit(LEVELS_OVERTAKEN)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private boolean fitsWith(List<ReferenceRequest.Holder> others, ReferenceRequest request) {
        return switch (name.type()) {
            case SIMPLE, HIERARCHICAL ->
                others.stream()
                        .filter(other -> StatelessRules.related(other.request().name(), request.name()))
                        .allMatch(other ->
                                StatelessRules.compatible(other.request().mode(), request.mode()));
            case NUMERIC ->
                others.stream().mapToLong(other -> other.request().quantity()).sum() + request.quantity()
                        <= name.capacity();
            case SET -> {
                String element = request.asked().options().element();
                int taken = others.stream()
                        .mapToInt(other -> other.request().elements())
                        .sum();
                yield element == null
                        ? taken + request.elements() <= StatelessRules.slots(name)
                        : others.stream().noneMatch(other -> other.slots().contains(slotOf(element)));
            }
            case SEQUENCE, TIMESTAMP -> others.size() < StatelessRules.slots(name);
        };
    }

    /**
     * Returns the first holder that blocks the request, or null if there is none. Only the first sixteen holders are
     * searched.
     */
    @Nullable
    ReferenceRequest holderInTheWayOf(ReferenceRequest request) {
        return holders.stream()
                .limit(16)
                .filter(holder -> isInTheWay(holder, request))
                .map(ReferenceRequest.Holder::request)
                .findFirst()
                .orElse(null);
    }

    /** Whether the holder blocks the request. */
    boolean isInTheWay(ReferenceRequest.Holder holder, ReferenceRequest request) {
        ReferenceRequest held = holder.request();
        String element = request.asked().options().element();
        return StatelessRules.related(held.name(), request.name())
                && !StatelessRules.compatible(held.mode(), request.mode())
                && (element == null || holder.slots().contains(slotOf(element)));
    }

    /**
     * Returns a minimal set of locks that must be revoked so that the request can be granted. Newer locks are chosen
     * first.
     */
    List<ReferenceRequest.Holder> fewestInTheWay(ReferenceRequest request) {
        List<ReferenceRequest.Holder> staying = new ArrayList<>(holders);
        List<ReferenceRequest.Holder> ending = new ArrayList<>();
        for (int i = holders.size() - 1; i >= 0; i--) {
            if (!fitsWith(staying, request) && isInTheWay(holders.get(i), request)) {
                staying.remove(holders.get(i));
                ending.add(holders.get(i));
            }
        }
        for (ReferenceRequest.Holder holder : List.copyOf(ending)) {
            staying.add(holder);
            if (fitsWith(staying, request)) {
                ending.remove(holder);
            } else {
                staying.remove(holder);
            }
        }
        return ending;
    }

    private boolean isNewElement(long nowMicros, ZoneId zone) {
        if (lastGrant == null) {
            return true;
        }
        if (!TimestampRules.laterBucket(name, lastGrant, Moment.of(nowMicros, zone))) {
            return false;
        }
        String element = TimestampRules.element(name, nowMicros, zone);
        return everyGrant.stream().noneMatch(grant -> element.equals(grant.element()));
    }

    /**
     * Grants the request.
     *
     * @param overtakes whether the grant counts as overtaking the earlier waiters
     */
    ReferenceRequest.Holder grant(
            ReferenceRequest request, long token, long nowMicros, ZoneId zone, boolean overtakes) {
        List<Integer> slots = name.type() == ResourceType.SET ? nextSlots(request) : List.of();
        ReferenceCompound whole = request.whole();
        String element = switch (name.type()) {
            case SIMPLE, NUMERIC -> null;
            case HIERARCHICAL -> whole == null ? null : whole.part(request.name()).inherited;
            case SET -> slots.stream().map(StatelessRules.elements(name)::get).collect(Collectors.joining(" "));
            case SEQUENCE -> nextValue();
            case TIMESTAMP -> TimestampRules.element(name, nowMicros, zone);
        };
        ReferenceRequest.Holder holder = new ReferenceRequest.Holder(request, slots, element, token, nowMicros);
        holders.add(holder);
        everyGrant.add(holder);
        if (overtakes) {
            countedGrants.add(new CountedGrant(request, overtakenBelow(request)));
            overtakings.clear();
        }
        countPriority(holder);
        lastGrant = Moment.of(nowMicros, zone);
        return holder;
    }

    /**
     * Chooses the set elements for a grant. Each grant advances the start of the search by one, regardless of which
     * element it takes.
     */
    private List<Integer> nextSlots(ReferenceRequest request) {
        String element = request.asked().options().element();
        if (element != null) {
            return List.of(slotOf(element));
        }
        int count = StatelessRules.slots(name);
        List<Integer> slots = new ArrayList<>();
        for (int slot = everyGrant.size() % count; slots.size() < request.elements(); slot = (slot + 1) % count) {
            if (!isTaken(slot)) {
                slots.add(slot);
            }
        }
        return slots;
    }

    private int slotOf(String element) {
        return StatelessRules.elements(name).indexOf(element);
    }

    private boolean isTaken(int slot) {
        return holders.stream().anyMatch(holder -> holder.slots().contains(slot));
    }

    /**
     * Applies priority inheritance to a request. If the request's owner already holds a lock that blocks a
     * higher-priority waiter, the returned copy has the inherited priority.
     */
    ReferenceRequest withInheritedPriority(ReferenceRequest request) {
        int priority = request.priority();
        for (ReferenceRequest waiter : waiters) {
            priority = Math.max(priority, inherited(request, waiter));
        }
        return request.first(priority);
    }

    /** Returns the priority that the request inherits from the waiter; 0 if it inherits none. */
    private int inherited(ReferenceRequest request, ReferenceRequest waiter) {
        boolean inherits = waiter.priority() > 0
                && holders.stream()
                        .filter(holder ->
                                request.isOfOwnerOf(holder) && holder.canBlock() && isInTheWay(holder, waiter))
                        .map(ReferenceRequest.Holder::request)
                        .anyMatch(held -> !held.wasRaised() || held.arrival() < waiter.arrival());
        return inherits ? Math.min(waiter.priority(), request.lowestPriority() + AcquireOptions.MAX_PRIORITY) + 1 : 0;
    }

    /**
     * Applies priority inheritance to the queue. Each waiter whose owner holds a lock that blocks {@code blocked}
     * inherits its priority and moves forward.
     */
    void letHoldersPass(ReferenceRequest blocked) {
        for (ReferenceRequest waiter : List.copyOf(waiters)) {
            int priority = inherited(waiter, blocked);
            if (!waiter.is(blocked) && priority > waiter.priority()) {
                waiters.remove(waiter);
                enqueue(waiter.first(priority));
            }
        }
    }

    /** Inserts a request at its position in the queue. */
    void enqueue(ReferenceRequest request) {
        int place = 0;
        while (place < waiters.size() && waiters.get(place).isBefore(request)) {
            place++;
        }
        waiters.add(place, request);
    }

    /**
     * Prevents starvation by counting the grants that overtake a waiter with a lower priority. On every sixteenth such
     * grant, the oldest overtaken waiter is raised to the highest priority.
     */
    private void countPriority(ReferenceRequest.Holder holder) {
        ReferenceRequest granted = holder.request();
        int lowest = granted.lowestPriority();
        ReferenceRequest longest = waiters.stream()
                .filter(waiter -> isInTheWay(holder, waiter))
                .filter(waiter -> waiter.priority() >= lowest)
                .filter(waiter ->
                        waiter.priority() < lowest + granted.asked().options().priority())
                .min(Comparator.comparingLong(ReferenceRequest::arrival))
                .orElse(null);
        if (longest != null && longest.arrival() < granted.arrival() && ++grantsByPriority % 16 == 0) {
            waiters.remove(longest);
            ReferenceRequest raised = longest.first(lowest + AcquireOptions.MAX_PRIORITY);
            enqueue(raised);
            letHoldersPass(raised);
        }
    }

    private String nextValue() {
        return returnedValues.isEmpty() ? Long.toUnsignedString(++freshValues) : returnedValues.remove(0);
    }

    void release(ReferenceRequest.Holder holder, boolean rollback) {
        holders.remove(holder);
        if (rollback && name.isTransactional() && holder.element() != null) {
            returnedValues.add(holder.element());
        }
    }

    /** Returns the next deadline of the resource, in microseconds since the epoch. */
    long deadlineMicros(long nowMicros, ZoneId zone) {
        boolean waitsForTime =
                name.type() == ResourceType.TIMESTAMP && !waiters.isEmpty() && holders.size() < name.capacity();
        return waitsForTime && lastGrant != null
                ? Math.min(idleDeadlineMicros, TimestampRules.nextOpenMicros(name, lastGrant, nowMicros, zone))
                : idleDeadlineMicros;
    }

    /**
     * Returns the units of work that processing this resource's deadline costs, out of the 200 that one command may
     * use. The cost is highest for a timestamp whose format can produce the same value again.
     */
    int deadlineWork() {
        return name.type() != ResourceType.TIMESTAMP || idleDeadlineMicros != Long.MAX_VALUE
                ? 1
                : TimestampRules.isComplete(name) ? 4 : 40;
    }

    List<ReferenceRequest.Holder> holdersOf(SessionId session) {
        List<ReferenceRequest.Holder> own = new ArrayList<>(holders);
        own.removeIf(holder -> !holder.request().session().equals(session));
        return own;
    }

    List<ReferenceRequest> waitersOf(SessionId session) {
        List<ReferenceRequest> own = new ArrayList<>(waiters);
        own.removeIf(waiter -> !waiter.session().equals(session));
        own.sort(Comparator.comparingLong(ReferenceRequest::arrival));
        return own;
    }

    ReferenceRequest.Holder holder(SessionId session, long number) {
        return holdersOf(session).stream()
                .filter(holder -> holder.request().number() == number)
                .findFirst()
                .orElseThrow();
    }

    ReferenceRequest waiter(SessionId session, long number) {
        return waitersOf(session).stream()
                .filter(waiter -> waiter.number() == number)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the lock that the given lease request holds or waits for. */
    LeasedLock leased(SessionId session, long number) {
        return holdersOf(session).stream().anyMatch(holder -> holder.request().number() == number)
                ? holder(session, number).leased()
                : waiter(session, number).leased();
    }

    LockView.Resource view() {
        return new LockView.Resource(
                name,
                name.type(),
                lifespanMillis,
                holders.stream().map(ReferenceRequest.Holder::view).toList(),
                waiters.stream().map(ReferenceRequest::view).toList());
    }

    List<ReferenceRequest.Holder> blockersOf(ReferenceRequest request) {
        return holders.stream()
                .filter(holder -> holder.canBlock() && isInTheWay(holder, request))
                .toList();
    }
}
