package io.flomd.testing;

import static io.flomd.testing.LockInvariants.require;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.testing.TimestampRules.Moment;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The expected state of one resource, derived from the effects so far. */
final class FollowedResource {
    private final ResourceName name;
    private final BooleanSupplier reordered;
    private final List<Waiting> line = new ArrayList<>();
    private final Set<Request> holding = new HashSet<>();
    private final Set<String> elements = new HashSet<>();
    /**
     * The time of the last grant. If the command that made the grant also changed the time zone, the list has one entry
     * for each zone.
     */
    private List<Moment> lastGrant = List.of();

    /** The table settings that affect a single resource. */
    record Settings(int maxOvertakes, ZoneId zone) {
        private boolean hasBound() {
            return maxOvertakes >= 0;
        }

        private boolean allows(int overtakings) {
            return !hasBound() || overtakings <= maxOvertakes;
        }
    }

    private record Request(SessionId session, long number) {}

    private static final class Waiting {
        final Request request;
        final ResourceName path;
        /** How often this waiter was definitely overtaken while the overtaking limit was enabled. */
        int overtakings;
        /**
         * How often this waiter was overtaken during a command that enabled or disabled the overtaking limit. The table
         * may or may not have counted these cases.
         */
        int unsure;

        Waiting(Request request, ResourceName path) {
            this.request = request;
            this.path = path;
        }
    }

    /** @param reordered whether request options may have reordered the waiters in a way that the effects do not show */
    FollowedResource(ResourceName name, BooleanSupplier reordered) {
        this.name = name;
        this.reordered = reordered;
    }

    boolean isUnused() {
        return line.isEmpty() && holding.isEmpty();
    }

    void enqueue(LockEffect.Enqueued effect) {
        line.add(new Waiting(new Request(effect.session(), effect.request()), effect.resource()));
    }

    void endWait(SessionId session, long number) {
        line.removeIf(waiting -> waiting.request.equals(new Request(session, number)));
    }

    void release(LockEffect.Released effect) {
        boolean held = holding.remove(new Request(effect.session(), effect.request()));
        require(held, "released but not held", effect);
    }

    /** Transfers a lock from its client's session to the internal session that holds it from now on. */
    void keep(LockEffect.Kept effect) {
        boolean held = holding.remove(new Request(effect.session(), effect.request()));
        require(held, "kept but not held", effect);
        holding.add(new Request(effect.keeper(), effect.keeper().counter()));
    }

    /** @param settings the settings that may have applied; there are two if the command changed them */
    void grant(LockEffect.Granted effect, long nowMicros, List<Settings> settings) {
        Request request = new Request(effect.session(), effect.request());
        for (Waiting earlier : List.copyOf(line)) {
            if (earlier.request.equals(request)) {
                line.remove(earlier);
                break;
            }
            if (StatelessRules.related(earlier.path, effect.resource())) {
                if (settings.stream().allMatch(Settings::hasBound)) {
                    earlier.overtakings++;
                } else if (settings.stream().anyMatch(Settings::hasBound)) {
                    earlier.unsure++;
                }
                require(
                        reordered.getAsBoolean() || settings.stream().anyMatch(set -> set.allows(earlier.overtakings)),
                        "overtaken " + earlier.overtakings + " times: " + earlier.request,
                        effect);
            }
        }
        require(holding.add(request), "granted twice", effect);
        checkElement(effect, nowMicros, settings);
    }

    private void checkElement(LockEffect.Granted effect, long nowMicros, List<Settings> settings) {
        boolean lockHasElement = switch (name.type()) {
            case SIMPLE, NUMERIC, HIERARCHICAL -> false;
            case SET, SEQUENCE, TIMESTAMP -> true;
        };
        require(lockHasElement == (effect.element() != null), "element where there is none, or none", effect);
        boolean isNew = elements.add(effect.element());
        boolean unique = name.type() == ResourceType.TIMESTAMP
                || (name.type() == ResourceType.SEQUENCE && !name.isTransactional());
        require(isNew || !unique, "an element was handed out twice", effect);
        if (name.type() == ResourceType.TIMESTAMP) {
            lastGrant = settings.stream()
                    .filter(set ->
                            TimestampRules.element(name, nowMicros, set.zone).equals(effect.element()))
                    .map(set -> Moment.of(nowMicros, set.zone))
                    .toList();
            require(!lastGrant.isEmpty(), "not the time", List.of(settings, effect));
        }
    }

    /**
     * @throws AssertionError if the view contradicts the effects, or if a waiter could be granted although no deadline
     *     is due
     */
    void check(LockView.Resource resource, long nowMicros, Settings settings, boolean isDue) {
        Set<Request> held = new HashSet<>();
        resource.holders().forEach(holder -> held.add(new Request(holder.session(), holder.request())));
        require(held.equals(holding), "holders differ from the effects", resource);
        List<Request> waiting = resource.waiters().stream()
                .map(waiter -> new Request(waiter.session(), waiter.request()))
                .toList();
        if (reordered.getAsBoolean()) {
            line.sort(Comparator.comparingInt(waiter -> waiting.indexOf(waiter.request)));
        }
        require(
                waiting.equals(line.stream().map(waiter -> waiter.request).toList()),
                "waiters differ from the effects",
                resource);
        for (LockView.Waiter waiter : reordered.getAsBoolean() ? List.<LockView.Waiter>of() : resource.waiters()) {
            boolean forgotten = !isDue
                    && HolderInvariants.leaveRoomFor(waiter, resource)
                    && isTimeForAnother(nowMicros, settings.zone)
                    && !mustStayBehind(waiter, settings.maxOvertakes);
            require(!forgotten, "a waiter is left who could be granted", List.of(waiter, resource));
            require(
                    !isBehindWaiterForIts(waiter, resource, settings.maxOvertakes),
                    "a waiter stands behind one who waits for it",
                    List.of(waiter, resource));
        }
    }

    private boolean isTimeForAnother(long nowMicros, ZoneId zone) {
        return name.type() != ResourceType.TIMESTAMP
                || lastGrant.isEmpty()
                || (lastGrant.stream()
                                .allMatch(last -> TimestampRules.laterBucket(name, last, Moment.of(nowMicros, zone)))
                        && !elements.contains(TimestampRules.element(name, nowMicros, zone)));
    }

    private boolean isBehindWaiterForIts(LockView.Waiter waiter, LockView.Resource resource, int maxOvertakes) {
        List<LockView.Holder> own = resource.holders().stream()
                .filter(holder -> holder.session().equals(waiter.session()))
                .toList();
        if (own.isEmpty() || waiter.session().isLease()) {
            return false;
        }
        LockView.Resource withoutOthers =
                new LockView.Resource(resource.name(), resource.type(), resource.lifespanMillis(), own, List.of());
        for (int i = 0; !resource.waiters().get(i).equals(waiter); i++) {
            Waiting earlier = line.get(i);
            if (maxOvertakes >= 0
                    && earlier.overtakings >= maxOvertakes
                    && StatelessRules.related(earlier.path, waiter.name())
                    && !HolderInvariants.leaveRoomFor(resource.waiters().get(i), withoutOthers)) {
                return true;
            }
        }
        return false;
    }

    private boolean mustStayBehind(LockView.Waiter waiter, int maxOvertakes) {
        Request request = new Request(waiter.session(), waiter.request());
        for (Waiting earlier : line) {
            if (earlier.request.equals(request)) {
                break;
            }
            if (maxOvertakes >= 0
                    && earlier.overtakings + earlier.unsure >= maxOvertakes
                    && StatelessRules.related(earlier.path, waiter.name())) {
                return true;
            }
        }
        return false;
    }
}
