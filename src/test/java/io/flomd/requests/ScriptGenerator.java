package io.flomd.requests;

import io.flomd.requests.Ask.By;
import io.flomd.requests.Ask.Flag;
import io.flomd.requests.Ask.Part;
import io.flomd.requests.Ask.Under;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Generates a random script. Each request uses only a combination of options that its interface supports. */
final class ScriptGenerator {
    /**
     * The clock advances by one minute per step. This limit ensures that those minutes never add up to an hour, which
     * is the unit of all times in a script.
     */
    private static final int MAX_STEPS = 28;

    private static final int CLIENTS = 5;
    private static final List<String> PATHS = List.of("/prod", "/prod/db", "/prod/web", "/prod/db/users");
    private static final List<String> NAMES = List.of(
            "/prod",
            "/prod",
            "alpha",
            "alpha",
            "beta",
            "pool[3]",
            "red.green.blue",
            "_s_seq[2]",
            "_S_tx[1]",
            "_t_%H%M[1]");
    private static final List<String> ELEMENTS = List.of("red", "green", "blue");
    private static final List<String> MODES = List.of("EX", "EX", "EX", "EX", "PR", "PR", "PR", "PW", "CW", "CR", "NL");

    private final Random random;
    private final List<String> names = new ArrayList<>();
    private final List<Via> clients = new ArrayList<>();
    private final List<Ask> asks = new ArrayList<>();
    private final List<Ask> unreleased = new ArrayList<>();

    /**
     * The longest hold time, in hours, that each request has asked for so far. The library's clock does not advance in
     * these tests, so the library sends an extension only if it exceeds this time.
     */
    private final Map<Integer, Integer> longestHours = new HashMap<>();

    private ScriptGenerator(Random random) {
        this.random = random;
        for (int count = 2 + random.nextInt(3); names.size() < count; ) {
            String name = pick(NAMES);
            if (!names.contains(name)) {
                names.add(name);
            }
        }
        Via only = oneIn(4) ? pick(List.of(Via.values())) : null;
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(only == null ? pick(List.of(Via.values())) : only);
        }
    }

    static Script script(Random random) {
        ScriptGenerator generator = new ScriptGenerator(random);
        int size = MAX_STEPS / 2 + random.nextInt(MAX_STEPS / 2 + 1);
        int drain = generator.oneIn(5) ? size - 1 - random.nextInt(size / 2) : -1;
        List<Step> steps = new ArrayList<>();
        while (steps.size() < size) {
            Step step = steps.size() == drain ? new Step.Drain() : generator.step();
            if (step != null) {
                steps.add(step);
            }
        }
        return new Script(steps, false);
    }

    /**
     * Generates a step of a random kind, or returns null if that kind of step applies to none of the existing requests.
     */
    private @Nullable Step step() {
        int choice = random.nextInt(100);
        if (choice < 40) {
            return ask();
        } else if (choice < 44) {
            return about(unreleased, ask -> ask.via() == Via.LEASED_LIBRARY, ask -> new Step.Cut(ask.id()));
        } else if (choice < 62) {
            return about(unreleased, ask -> true, this::release);
        } else if (choice < 70) {
            return asks.isEmpty() ? null : new Step.Advance(hours());
        } else if (choice < 78) {
            return about(oneIn(4) ? asks : unreleased, ask -> true, this::revoke);
        } else if (choice < 85) {
            return about(
                    unreleased,
                    ask -> !ask.via().isCommand() && ask.parts().stream().anyMatch(Part::hasModes),
                    this::downgrade);
        } else if (choice < 90) {
            return about(unreleased, ask -> ask.holdHours() > 0 && !ask.via().isCommand(), this::extend);
        } else if (choice < 95) {
            return about(
                    asks,
                    ask -> ask.via() == Via.TAKE || ask.via() == Via.HTTP,
                    ask -> new Step.SetTtl(ask.id(), hours()));
        } else if (choice < 98) {
            return about(unreleased, ask -> !ask.via().isCommand(), ask -> new Step.Disconnect(ask.id()));
        }
        return about(unreleased, ask -> ask.via() == Via.LEASED_LIBRARY, ask -> new Step.Leave(ask.id()));
    }

    private @Nullable Step about(List<Ask> candidates, Predicate<Ask> suits, Function<Ask, Step> step) {
        List<Ask> suitable = candidates.stream().filter(suits).toList();
        // Prefer older requests, because they are more likely to hold their locks.
        return suitable.isEmpty()
                ? null
                : step.apply(suitable.get(Math.min(random.nextInt(suitable.size()), random.nextInt(suitable.size()))));
    }

    private Step release(Ask ask) {
        // Sometimes leave a flom --take request in the list, so that its key is released a second time.
        if (ask.via() != Via.TAKE || !oneIn(4)) {
            unreleased.remove(ask);
        }
        boolean keeps = ask.via() == Via.LEASED_LIBRARY && canBeKept(ask.parts()) && oneIn(5);
        return new Step.Release(ask.id(), ask.via() != Via.HTTP && oneIn(3), keeps ? hours() : 0);
    }

    private Step downgrade(Ask ask) {
        boolean writes = ask.parts().stream().allMatch(part -> part.mode().equals("EX"));
        return new Step.Downgrade(ask.id(), pick(writes ? List.of("PW", "PR", "PR", "CR", "NL") : List.of("CR", "NL")));
    }

    private Step revoke(Ask ask) {
        return new Step.Revoke(ask.id(), random.nextInt(3), oneIn(4));
    }

    private Step extend(Ask ask) {
        int longest = longestHours.getOrDefault(ask.id(), ask.holdHours());
        longestHours.put(ask.id(), longest + 1);
        return new Step.Extend(ask.id(), ask.via() == Via.HTTP ? hours() : longest + 1);
    }

    private Ask ask() {
        int id = asks.size() + 1;
        // A thread often continues with another request while it holds a lock.
        Ask last = asks.isEmpty() ? null : asks.get(asks.size() - 1);
        Ask previous = last != null && last.has(Flag.OWNED) && oneIn(2) ? last : null;
        int client = previous == null ? random.nextInt(CLIENTS) : previous.client();
        Via via = clients.get(client);
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        Ask parent = previous == null && via != Via.TAKE && oneIn(3) ? parent(via) : null;
        Under under = parent == null ? null : new Under(parent.id(), pick(waysUnder(via, parent.via())));
        List<Part> parts = parts(via, parent, under);
        boolean isOneWithModes = parts.size() == 1 && parts.get(0).hasModes();
        // Only HTTP supports a takeover of several locks, and a takeover always creates its resource.
        boolean canTakeOver = via.hasLease() && under == null && (via == Via.HTTP || isOneWithModes);
        boolean takesOver = canTakeOver && parts.get(0).creates() && oneIn(8);
        boolean isOwned = via.isLibrary() && !takesOver && (previous != null || oneIn(2));
        int hold = via.hasLease() && via != Via.TAKE && oneIn(3) ? hours() : 0;
        int keep = via.hasLease() && canBeKept(parts) && oneIn(5) ? Math.min(hours(), hold == 0 ? 4 : hold) : 0;
        flag(flags, Flag.TAKE_OVER, takesOver);
        flag(flags, Flag.OWNED, isOwned);
        flag(flags, Flag.BESIDE, isOwned && under == null && !oneIn(4));
        flag(flags, Flag.ASYNC, !via.isCommand() && !isOwned && !takesOver && oneIn(2));
        flag(flags, Flag.KEEP_IF_SUCCESS, via == Via.LEASED_COMMAND && keep > 0 && oneIn(3));
        flag(flags, Flag.TERMINATE, via.hasChild() && oneIn(6));
        Ask ask = new Ask(
                id,
                via.isCommand() ? CLIENTS + id : client,
                via,
                parts,
                under,
                oneIn(4) ? pick(List.of(1, 5, 9)) : 0,
                oneIn(4) ? pick(List.of("deploy", "deploy", "report")) : null,
                takesOver || oneIn(3) ? "job-" + id : null,
                waitHours(via, parts),
                hold,
                keep,
                ttlHours(via),
                flags);
        asks.add(ask);
        unreleased.add(ask);
        return ask;
    }

    private static void flag(Set<Flag> flags, Flag flag, boolean isSet) {
        if (isSet) {
            flags.add(flag);
        }
    }

    private int waitHours(Via via, List<Part> parts) {
        // A request that uses a lease cannot wait for another client to create the resource.
        if (oneIn(7) || (via.hasLease() && !parts.stream().allMatch(Part::creates))) {
            return 0;
        } else if (oneIn(3)) {
            return hours();
        }
        return via == Via.HTTP ? Ask.LONG_TTL_HOURS : Ask.FOREVER;
    }

    /**
     * Chooses the time to live of a lease. Only HTTP clients get a short one. Other clients would not renew their
     * leases in time, because their clocks do not advance.
     */
    private int ttlHours(Via via) {
        if (via == Via.TAKE) {
            return Ask.LONG_TTL_HOURS - hours();
        }
        return via == Via.HTTP && oneIn(6) ? hours() : Ask.LONG_TTL_HOURS;
    }

    private @Nullable Ask parent(Via via) {
        List<Ask> suitable = (oneIn(6) ? asks : unreleased)
                .stream()
                        .filter(ask -> !waysUnder(via, ask.via()).isEmpty() && (ask.under() == null || oneIn(6)))
                        .toList();
        return suitable.isEmpty() ? null : suitable.get(random.nextInt(Math.min(3, suitable.size())));
    }

    private static List<By> waysUnder(Via child, Via parent) {
        List<By> ways = new ArrayList<>();
        if (child == Via.HTTP || (child.isLibrary() && parent.isLibrary())) {
            ways.add(By.TOKEN);
        }
        if (parent.hasKey()) {
            ways.addAll(child == Via.HTTP ? List.of(By.KEY) : List.of(By.KEY, By.KEY_IF_HELD));
        }
        return ways;
    }

    private List<Part> parts(Via via, @Nullable Ask parent, @Nullable Under under) {
        List<Part> parts = new ArrayList<>();
        int tries = oneIn(2) ? 1 : 2 + random.nextInt(2);
        // Over HTTP, all locks of a request have the same mode, quantity and element. The flom command accepts either
        // one value for all locks or one value per lock.
        long shared = random.nextLong();
        boolean isPerLock = via.isLibrary() || (via.isCommand() && shared % 2 == 0);
        for (int i = 0; i < tries; i++) {
            boolean mayBeOutside = under != null && under.by() != By.KEY && via != Via.HTTP && i > 0;
            String name = parent == null || oneIn(mayBeOutside ? 2 : 12)
                    ? sameOrBelow(pick(names))
                    : sameOrBelow(pick(parent.parts()).name());
            Part part = part(name, via, tries == 1, new Random(isPerLock ? random.nextLong() : shared));
            if (via.isCommand() && isPerLock) {
                // In the flom command, the options -e and -i apply to all locks, and either every set has an element or
                // none has.
                Part common = part(name, via, tries == 1, new Random(shared));
                part = new Part(
                        name,
                        part.mode(),
                        part.isSet() ? common.quantity() : part.quantity(),
                        common.element(),
                        common.creates(),
                        common.lifespanHours());
            }
            if (parts.stream().noneMatch(part::overlaps)) {
                parts.add(part);
            }
        }
        Collections.shuffle(parts, random);
        return parts;
    }

    private String sameOrBelow(String name) {
        return name.startsWith("/")
                ? pick(PATHS.stream().filter(path -> path.startsWith(name)).toList())
                : name;
    }

    private static Part part(String name, Via via, boolean isAlone, Random values) {
        String mode = MODES.get(values.nextInt(MODES.size()));
        int quantity = List.of(1, 1, 1, 1, 1, 2, 2, 2, 3, 4).get(values.nextInt(10));
        String element = values.nextBoolean() ? ELEMENTS.get(values.nextInt(ELEMENTS.size())) : null;
        boolean creates = values.nextInt(12) != 0 || via == Via.HTTP;
        int lifespanHours = values.nextInt(5) == 0 ? 1 + values.nextInt(3) : 0;
        Part plain = new Part(name, "EX", 1, null, creates, lifespanHours);
        // Over HTTP, the element applies to every resource of the request, so choose one only if the request has a
        // single resource.
        boolean hasElement = plain.isSet() && quantity == 1 && (isAlone || via != Via.HTTP);
        return new Part(
                name,
                plain.hasModes() ? mode : "EX",
                plain.isSet() || plain.isPool() ? quantity : 1,
                hasElement ? element : null,
                creates,
                lifespanHours);
    }

    private static boolean canBeKept(List<Part> parts) {
        return parts.stream().allMatch(Part::canBeKept);
    }

    private int hours() {
        return 1 + random.nextInt(4);
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
