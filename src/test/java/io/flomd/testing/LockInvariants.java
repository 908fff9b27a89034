package io.flomd.testing;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockEffect.SessionEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.FollowedResource.Settings;
import java.time.ZoneId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks the invariants of a lock table after every command. It derives the expected state from all commands and
 * effects since the table was created, and compares it with the table's view.
 */
public final class LockInvariants {
    /**
     * The highest value that each limit has had so far. The checks use these values, because lowering a limit does not
     * remove existing entries from the table.
     */
    private LockLimits widest;
    /** The current settings. While a command changes them, the list has the old settings followed by the new ones. */
    private List<Settings> settings;

    private long settingsVersion;
    private final Map<ResourceName, FollowedResource> resources = new LinkedHashMap<>();
    private final Set<SessionId> openSessions = new HashSet<>();
    private final Set<SessionId> everOpened = new HashSet<>();
    private final LeaseInvariants leases = new LeaseInvariants();
    private long lastToken = Long.MIN_VALUE;
    private long lastMicros = Long.MIN_VALUE;
    /**
     * Names that were requested with options. Options can reorder the queue, so the order of these names' waiters
     * cannot be derived from the effects.
     */
    private final Set<ResourceName> reordered = new HashSet<>();

    public LockInvariants(LockLimits limits, ZoneId zone) {
        this.widest = limits;
        this.settings = List.of(new Settings((int) limits.get(TableLimit.OVERTAKES), zone));
    }

    /**
     * Checks the table after a command.
     *
     * @throws AssertionError if an invariant does not hold
     */
    public void check(LockCommand command, List<LockEffect> effects, LockView view) {
        check(command, effects, view, resource -> false);
    }

    /**
     * Checks the invariants after a command.
     *
     * @param isDue tests whether a resource has a deadline that is due but not yet processed. Only such a resource may
     *     have a waiter that could already be granted.
     */
    public void check(LockCommand command, List<LockEffect> effects, LockView view, Predicate<ResourceName> isDue) {
        require(view.atMicros() >= lastMicros, "time ran backwards", view.atMicros());
        lastMicros = view.atMicros();
        follow(command, effects);
        checkView(view, isDue);
    }

    /** Records a command without checking the table. Use this to replay commands that were already checked. */
    public void follow(LockCommand command, List<LockEffect> effects) {
        if (command instanceof LockCommand.OpenSession open && everOpened.add(open.session())) {
            openSessions.add(open.session());
        }
        if (command instanceof LockCommand.Configure configure && configure.version() > settingsVersion) {
            configure(configure);
        }
        AcquireRequest asked = command instanceof LockCommand.Acquire acquire
                ? acquire.request()
                : command instanceof LeaseCommand.Acquire leased ? leased.request() : null;
        if (asked != null && !asked.options().equals(AcquireOptions.NONE)) {
            reordered.add(StatelessRules.resourceOf(asked.resource()));
        }
        for (LockEffect effect : effects) {
            follow(effect instanceof LockEffect.OfPart part ? part.effect() : effect);
        }
        leases.check(command, effects);
        settings = settings.subList(settings.size() - 1, settings.size());
    }

    /** @throws AssertionError if anything is left in the table */
    public static void checkEmpty(LockView view) {
        require(view.resources().isEmpty(), "resources are left", view.resources());
        require(view.awaitingCreation().isEmpty(), "waits for creation are left", view.awaitingCreation());
    }

    private void configure(LockCommand.Configure command) {
        LockLimits limits = command.limits();
        settingsVersion = command.version();
        settings = List.of(
                settings.get(0),
                new Settings(
                        (int) limits.get(TableLimit.OVERTAKES),
                        ZoneId.of(command.zone().id())));
        widest = TestLimits.of(
                Math.max(widest.get(TableLimit.RESOURCES), limits.get(TableLimit.RESOURCES)),
                Math.max(widest.get(TableLimit.WAITERS_PER_RESOURCE), limits.get(TableLimit.WAITERS_PER_RESOURCE)),
                Math.max(widest.get(TableLimit.LOCKS_PER_SESSION), limits.get(TableLimit.LOCKS_PER_SESSION)),
                limits.get(TableLimit.OVERTAKES),
                limits.get(TableLimit.TIMESTAMP_ELEMENTS));
    }

    private void follow(LockEffect effect) {
        if (effect instanceof LockEffect.LeaseReply stands) {
            if (stands.status() == LeaseStatus.OPENED) {
                require(openSessions.add(stands.session()), "a lease was opened twice", effect);
            }
            return;
        }
        if (effect instanceof SessionEffect told) {
            require(openSessions.contains(told.session()), "an effect for a session that is not open", effect);
        }
        if (effect instanceof LockEffect.SessionEnded ended) {
            openSessions.remove(ended.session());
        } else if (effect instanceof LockEffect.ResourceCreated created) {
            FollowedResource before = resources.put(
                    created.resource(),
                    new FollowedResource(created.resource(), () -> reordered.contains(created.resource())));
            require(before == null, "a resource was created twice", effect);
        } else if (effect instanceof LockEffect.ResourceRemoved removed) {
            FollowedResource gone = resources.remove(removed.resource());
            require(gone != null && gone.isUnused(), "a resource was removed while in use", effect);
        } else if (effect instanceof LockEffect.Granted granted) {
            require(granted.token() > lastToken, "tokens do not grow", effect);
            lastToken = granted.token();
            resource(granted.resource()).grant(granted, lastMicros, settings);
        } else if (effect instanceof LockEffect.Kept kept) {
            openSessions.add(kept.keeper());
            resource(kept.resource()).keep(kept);
        } else if (effect instanceof LockEffect.Enqueued enqueued) {
            resource(enqueued.resource()).enqueue(enqueued);
        } else if (effect instanceof LockEffect.Released released) {
            resource(released.resource()).release(released);
        } else if (effect instanceof LockEffect.WaitEnded ended) {
            FollowedResource line = resources.get(StatelessRules.resourceOf(ended.resource()));
            if (line != null) {
                line.endWait(ended.session(), ended.request());
            }
        } else if (effect instanceof LockEffect.Refused refused && !refused.immediate()) {
            FollowedResource line = resources.get(StatelessRules.resourceOf(refused.resource()));
            if (line != null) {
                line.endWait(refused.session(), refused.request());
            }
        }
    }

    private FollowedResource resource(ResourceName asked) {
        return Objects.requireNonNull(
                resources.get(StatelessRules.resourceOf(asked)), () -> asked + " has effects but does not exist");
    }

    private void checkView(LockView view, Predicate<ResourceName> isDue) {
        List<ResourceName> names =
                view.resources().stream().map(LockView.Resource::name).toList();
        require(names.equals(List.copyOf(resources.keySet())), "resources differ from the effects", names);
        require(names.size() <= widest.get(TableLimit.RESOURCES), "too many resources", names);
        Map<SessionId, Integer> locks = new HashMap<>();
        Map<ResourceName, Integer> waits = new HashMap<>();
        for (LockView.Resource resource : view.resources()) {
            HolderInvariants.check(resource);
            resource(resource.name()).check(resource, view.atMicros(), settings.get(0), isDue.test(resource.name()));
            resource.holders().forEach(holder -> locks.merge(holder.session(), 1, Integer::sum));
            resource.waiters().forEach(waiter -> locks.merge(waiter.session(), 1, Integer::sum));
            waits.put(resource.name(), resource.waiters().size());
        }
        for (LockView.Waiter waiter : view.awaitingCreation()) {
            ResourceName name = StatelessRules.resourceOf(waiter.name());
            require(!resources.containsKey(name) || isDue.test(name), "a wait for the creation of what exists", waiter);
            locks.merge(waiter.session(), 1, Integer::sum);
            waits.merge(name, 1, Integer::sum);
        }
        checkLimit(locks.values(), widest.get(TableLimit.LOCKS_PER_SESSION), "too many locks of a session");
        checkLimit(waits.values(), widest.get(TableLimit.WAITERS_PER_RESOURCE), "too many waiters of a resource");
        require(openSessions.containsAll(locks.keySet()), "locks of sessions that are not open", locks);
    }

    private static void checkLimit(Collection<Integer> counts, long limit, String what) {
        for (int count : counts) {
            require(count <= limit, what, count);
        }
    }

    static void require(boolean holds, String broken, Object about) {
        if (!holds) {
            throw new AssertionError(broken + ": " + about);
        }
    }
}
