package io.flomd.benchmark;

import io.flomd.resource.ResourceName;
import io.flomd.table.LeaseCommand;
import io.flomd.table.LeaseKey;
import io.flomd.table.LockCommand;
import io.flomd.table.LockTable;
import io.flomd.table.LockTimes;
import io.flomd.table.SessionInfo;
import io.flomd.table.TableLimit;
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
 * Measures the longest table command with compound requests among many waiters, in CPU time of the applying thread:
 * {@code CompoundPauses 100000 [SCENE…]}. Each scene runs three times, and the last two count, because the first one
 * waits for the compiler.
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
        Map<String, Consumer<CompoundPauses>> scenes = new LinkedHashMap<>();
        scenes.put("readers", CompoundPauses::readers);
        scenes.put("timeouts", CompoundPauses::timeouts);
        scenes.put("groups", CompoundPauses::groups);
        scenes.put("priorities", pauses -> pauses.priorities("b"));
        scenes.put("tree-priorities", pauses -> pauses.priorities("/t/b"));
        scenes.put("children", CompoundPauses::children);
        scenes.put("upgrades", pauses -> pauses.upgrades("a"));
        scenes.put("tree-upgrades", pauses -> pauses.upgrades("/t/a"));
        for (String name : args.length > 1 ? List.of(args).subList(1, args.length) : scenes.keySet()) {
            Map<String, String> lines = new LinkedHashMap<>();
            for (int run = 0; run < 3; run++) {
                CompoundPauses pauses = new CompoundPauses(Integer.parseInt(args[0]) / (run == 0 ? 5 : 1));
                Objects.requireNonNull(scenes.get(name), name).accept(pauses);
                if (run > 0) {
                    pauses.worst.forEach((step, nanos) ->
                            lines.merge(step, String.format(Locale.ROOT, " %6.1f ms", nanos / 1e6), String::concat));
                }
            }
            lines.forEach((step, times) -> System.out.printf("%-16s %-28s%s%n", name, step, times));
        }
    }

    /** All waiters become ready at once, and go on to wait for their second part. */
    private void readers() {
        LeaseKey first = ask(Wish.of("a"));
        LeaseKey second = ask(Wish.of("b"));
        crowd(index -> Wish.of("a PR", "b PR"), LockTimes.NONE);
        step = "grant first parts";
        end(first);
        step = "step back for a priority";
        end(ask(Wish.of("a").priority(5)));
        step = "refuse a large take-over";
        end(ask(Wish.of("a", "b").takingOver()));
        step = "grant second parts";
        end(second);
    }

    private void timeouts() {
        ask(Wish.of("b"));
        crowd(index -> Wish.of("a PR", "b"), new LockTimes(SECOND, 0, 0));
        step = "time out";
        monotonicMicros += 2 * SECOND;
        apply(new LockCommand.Tick(0, monotonicMicros, true));
    }

    private void groups() {
        ask(Wish.of("a"));
        crowd(index -> (index % 2 == 0 ? Wish.of("a", "b") : Wish.of("a")).group("group " + index), LockTimes.NONE);
        step = "replace";
        for (int i = 0; i < REPEATS; i++) {
            ask(Wish.of("a", "c").group("group " + i));
            ask(Wish.of("a").group("group " + i));
        }
    }

    /** Requests with a provisional part wait before the crowd, step back, and are placed before it again. */
    private void priorities(String crowded) {
        ask(Wish.of(crowded));
        crowd(index -> Wish.of(crowded, "z"), LockTimes.NONE);
        step = "wait with a priority";
        for (int i = 0; i < REPEATS; i++) {
            ask(Wish.of("/a PR", crowded).priority(1 + i % 4));
        }
        step = "step back";
        for (int i = 0; i < LockTable.MAX_STEPS_BACK; i++) {
            end(ask(Wish.of("/a").priority(5)));
        }
    }

    private void children() {
        List<LeaseKey> parents = List.of(ask(Wish.of("/t/a")), ask(Wish.of("/t/b")), ask(Wish.of("/t/c")));
        crowd(index -> Wish.of("/t/" + "abc".charAt(index % 3) + "/" + index, "z"), LockTimes.NONE);
        List<LeaseKey> running = new ArrayList<>();
        step = "add children";
        for (int i = 0; i < LockTable.MAX_CHILDREN; i++) {
            ask(Wish.of("/t/a").under(1));
            running.add(ask(Wish.of("/t/b/" + i).under(2)));
            ask(Wish.of("/t/c/" + i).under(3));
        }
        step = "end with waiting children";
        end(parents.get(0));
        step = "end with running children";
        end(parents.get(1));
        running.forEach(this::end);
        step = "revoke with children";
        apply(new LockCommand.RevokeSession(parents.get(2).session(), 0, "benchmark"));
    }

    private void upgrades(String name) {
        List<LeaseKey> readers = new ArrayList<>();
        for (int i = 0; i < LockTable.MAX_UPGRADES; i++) {
            readers.add(ask(Wish.of(name + " PR").task("task" + i)));
        }
        crowd(index -> Wish.of(name, "z"), LockTimes.NONE);
        step = "wait for an upgrade";
        List<LeaseKey> upgrades = new ArrayList<>();
        for (int i = 0; i < readers.size(); i++) {
            upgrades.add(ask(Wish.of(name).task("task" + i).beside(i + 1)));
        }
        step = "grant others meanwhile";
        for (int i = 0; i < REPEATS; i++) {
            end(ask(Wish.of(name + " CR")));
        }
        step = "end deadlocks";
        for (LeaseKey upgrade : upgrades.subList(upgrades.size() / 2, upgrades.size())) {
            apply(new LockCommand.EndDeadlock(upgrade.session(), ResourceName.of(name), 1, 0));
        }
        step = "grant upgrades";
        readers.forEach(this::end);
        upgrades.forEach(this::end);
    }

    private void crowd(IntFunction<Wish> wishes, LockTimes times) {
        step = "queue";
        for (int i = 0; i < waiters; i++) {
            ask(wishes.apply(i), times);
        }
    }

    private LeaseKey ask(Wish wish) {
        return ask(wish, LockTimes.NONE);
    }

    private LeaseKey ask(Wish wish, LockTimes times) {
        LeaseKey key = new LeaseKey(++leases << 5, leases);
        table.apply(new LeaseCommand.Open(key, 0, CLIENT, 3_600 * SECOND));
        apply(new LeaseCommand.Acquire(key, 1, 0, wish.request(), times));
        return key;
    }

    private void end(LeaseKey key) {
        apply(new LeaseCommand.End(key, 0));
    }

    /** Also measures the ticks that continue the command. */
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
