package io.flomd.benchmark;

import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.TestLimits;
import io.flomd.testing.Wish;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Measures the longest single table command when compound requests are mixed with many waiters. The result is the CPU
 * time of the thread that applies the command. Each scenario runs three times, and the first run only warms up the JIT
 * compiler.
 *
 * <p>Usage: {@code CompoundPauses 100000 [SCENARIO…]}
 */
final class CompoundPauses {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final SessionInfo CLIENT = new SessionInfo("http", "192.0.2.1:4711", null, 0);
    private static final long SECOND = 1_000_000;
    private static final int REPEATS = 200;

    private final LockTable table = new LockTable(
            TestLimits.of(Integer.MAX_VALUE, Integer.MAX_VALUE).with(TableLimit.LEASES, Integer.MAX_VALUE),
            TableZone.UTC,
            1);
    private final int waiters;
    /** Longest command of each step, in nanoseconds. */
    private final Map<String, Long> worst = new LinkedHashMap<>();

    private String step = "prepare";
    private long leases;
    private long monotonicMicros;

    private CompoundPauses(int waiters) {
        this.waiters = waiters;
    }

    public static void main(String[] args) {
        Map<String, Consumer<CompoundPauses>> scenarios = new LinkedHashMap<>();
        scenarios.put("readers", CompoundPauses::readers);
        scenarios.put("timeouts", CompoundPauses::timeouts);
        scenarios.put("groups", CompoundPauses::groups);
        scenarios.put("priorities", pauses -> pauses.priorities("b"));
        scenarios.put("tree-priorities", pauses -> pauses.priorities("/t/b"));
        scenarios.put("children", CompoundPauses::children);
        scenarios.put("upgrades", pauses -> pauses.upgrades("a"));
        scenarios.put("tree-upgrades", pauses -> pauses.upgrades("/t/a"));
        for (String name : args.length > 1 ? List.of(args).subList(1, args.length) : scenarios.keySet()) {
            Map<String, String> lines = new LinkedHashMap<>();
            for (int run = 0; run < 3; run++) {
                CompoundPauses pauses = new CompoundPauses(Integer.parseInt(args[0]) / (run == 0 ? 5 : 1));
                Objects.requireNonNull(scenarios.get(name), name).accept(pauses);
                if (run > 0) {
                    pauses.worst.forEach((step, nanos) ->
                            lines.merge(step, String.format(Locale.ROOT, " %6.1f ms", nanos / 1e6), String::concat));
                }
            }
            lines.forEach((step, times) -> System.out.printf("%-16s %-28s%s%n", name, step, times));
        }
    }

    /** All waiters are granted their first lock at the same time, and then wait for their second one. */
    private void readers() {
        LeaseKey first = acquire(Wish.of("a"));
        LeaseKey second = acquire(Wish.of("b"));
        addWaiters(index -> Wish.of("a PR", "b PR"), LockTimes.NONE);
        step = "grant first parts";
        endLease(first);
        step = "step back for a priority";
        endLease(acquire(Wish.of("a").priority(5)));
        step = "refuse a large take-over";
        endLease(acquire(Wish.of("a", "b").takingOver()));
        step = "grant second parts";
        endLease(second);
    }

    private void timeouts() {
        acquire(Wish.of("b"));
        addWaiters(index -> Wish.of("a PR", "b"), new LockTimes(SECOND, 0, 0));
        step = "time out";
        monotonicMicros += 2 * SECOND;
        apply(new LockCommand.Tick(0, monotonicMicros, true));
    }

    private void groups() {
        acquire(Wish.of("a"));
        addWaiters(
                index -> (index % 2 == 0 ? Wish.of("a", "b") : Wish.of("a")).group("group " + index), LockTimes.NONE);
        step = "replace";
        for (int i = 0; i < REPEATS; i++) {
            acquire(Wish.of("a", "c").group("group " + i));
            acquire(Wish.of("a").group("group " + i));
        }
    }

    /**
     * Measures a scenario in which partly granted compound requests wait ahead of many other requests. They lose their
     * provisional lock to a request with a higher priority, and are then queued ahead of the others again.
     */
    private void priorities(String crowded) {
        acquire(Wish.of(crowded));
        addWaiters(index -> Wish.of(crowded, "z"), LockTimes.NONE);
        step = "wait with a priority";
        for (int i = 0; i < REPEATS; i++) {
            acquire(Wish.of("/a PR", crowded).priority(1 + i % 4));
        }
        step = "step back";
        for (int i = 0; i < LockTable.MAX_STEPS_BACK; i++) {
            endLease(acquire(Wish.of("/a").priority(5)));
        }
    }

    private void children() {
        List<LeaseKey> parents = List.of(acquire(Wish.of("/t/a")), acquire(Wish.of("/t/b")), acquire(Wish.of("/t/c")));
        addWaiters(index -> Wish.of("/t/" + "abc".charAt(index % 3) + "/" + index, "z"), LockTimes.NONE);
        List<LeaseKey> running = new ArrayList<>();
        step = "add children";
        for (int i = 0; i < LockTable.MAX_CHILDREN; i++) {
            acquire(Wish.of("/t/a").under(1));
            running.add(acquire(Wish.of("/t/b/" + i).under(2)));
            acquire(Wish.of("/t/c/" + i).under(3));
        }
        step = "end with waiting children";
        endLease(parents.get(0));
        step = "end with running children";
        endLease(parents.get(1));
        running.forEach(this::endLease);
        step = "revoke with children";
        apply(new LockCommand.RevokeSession(parents.get(2).session(), 0, "benchmark"));
    }

    private void upgrades(String name) {
        List<LeaseKey> readers = new ArrayList<>();
        for (int i = 0; i < LockTable.MAX_UPGRADES; i++) {
            readers.add(acquire(Wish.of(name + " PR").task("task" + i)));
        }
        addWaiters(index -> Wish.of(name, "z"), LockTimes.NONE);
        step = "wait for an upgrade";
        List<LeaseKey> upgrades = new ArrayList<>();
        for (int i = 0; i < readers.size(); i++) {
            upgrades.add(acquire(Wish.of(name).task("task" + i).beside(i + 1)));
        }
        step = "grant others meanwhile";
        for (int i = 0; i < REPEATS; i++) {
            endLease(acquire(Wish.of(name + " CR")));
        }
        step = "end deadlocks";
        for (LeaseKey upgrade : upgrades.subList(upgrades.size() / 2, upgrades.size())) {
            apply(new LockCommand.EndDeadlock(upgrade.session(), ResourceName.of(name), 1, 0));
        }
        step = "grant upgrades";
        readers.forEach(this::endLease);
        upgrades.forEach(this::endLease);
    }

    private void addWaiters(IntFunction<Wish> wishes, LockTimes times) {
        step = "queue";
        for (int i = 0; i < waiters; i++) {
            acquire(wishes.apply(i), times);
        }
    }

    private LeaseKey acquire(Wish wish) {
        return acquire(wish, LockTimes.NONE);
    }

    private LeaseKey acquire(Wish wish, LockTimes times) {
        LeaseKey key = new LeaseKey(++leases << 5, leases);
        table.apply(new LeaseCommand.Open(key, 0, CLIENT, 3_600 * SECOND));
        apply(new LeaseCommand.Acquire(key, 1, 0, wish.request(), times));
        return key;
    }

    private void endLease(LeaseKey key) {
        apply(new LeaseCommand.End(key, 0));
    }

    /** Applies a command, followed by any ticks that are needed to finish its work, and measures the time of each. */
    private void apply(LockCommand first) {
        LockCommand command = first;
        do {
            long start = THREADS.getCurrentThreadCpuTime();
            table.apply(command);
            worst.merge(step, THREADS.getCurrentThreadCpuTime() - start, Math::max);
            command = new LockCommand.Tick(0, monotonicMicros, true);
        } while (table.hasOverdueWork());
    }
}
