package io.flomd.testing;

import io.flomd.table.LockTable;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionInfo;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The initial settings of a lock table and a sequence of commands for it.
 *
 * @param steps the commands, with relative numbers as described in {@link Numbering}
 * @param zone the time zone of timestamp resources
 * @param firstToken the first fencing token
 */
public record Trace(LockLimits limits, ZoneId zone, long firstToken, List<LockCommand> steps)
        implements Seeds.Steps<Trace> {
    /** A duration that is longer than any resource lifespan in {@link Traces}. */
    private static final long LONG_AFTER_MICROS = 86_400_000_000L;

    /** A new table with these settings. */
    public LockTable newTable() {
        return new LockTable(limits, Zones.table(zone), firstToken);
    }

    /** A new reference table with these settings. */
    public ReferenceLockTable newReference() {
        return new ReferenceLockTable(limits, zone, firstToken);
    }

    /** Returns a copy in which the sessions use the given client addresses in rotation. */
    Trace from(List<String> addresses) {
        List<LockCommand> placed = new ArrayList<>();
        for (LockCommand step : steps) {
            placed.add(step instanceof LockCommand.OpenSession open ? open(open, addresses) : step);
        }
        return new Trace(limits, zone, firstToken, placed);
    }

    private static LockCommand open(LockCommand.OpenSession open, List<String> addresses) {
        String address = addresses.get((int) (open.session().counter() % addresses.size()));
        return new LockCommand.OpenSession(
                open.session(), open.nowMicros(), new SessionInfo("tcp", address, null, open.nowMicros()));
    }

    /** The commands in order. */
    public List<LockCommand> commands() {
        Numbering numbering = new Numbering();
        return steps.stream().map(numbering::of).toList();
    }

    /**
     * Returns the commands that empty the table after this trace. They close all sessions and advance the wall clock
     * and the monotonic clock far into the future.
     */
    public List<LockCommand> closing() {
        Numbering numbering = new Numbering();
        steps.forEach(numbering::of);
        long endMicros = steps.stream().mapToLong(LockCommand::nowMicros).max().orElse(0);
        List<LockCommand> closing = new ArrayList<>();
        for (LockCommand step : steps) {
            if (step instanceof LockCommand.OpenSession open) {
                closing.add(numbering.of(new LockCommand.CloseSession(open.session(), 0, endMicros)));
            }
        }
        long monotonicMicros = steps.stream()
                .mapToLong(step -> step instanceof LockCommand.Tick tick ? tick.monotonicMicros() : 0)
                .max()
                .orElse(0);
        // The first ticks expire the leases, and the later ticks make the table discard its records of the expired
        // leases.
        for (int left = steps.size(); left >= -200; left -= 200) {
            monotonicMicros += LONG_AFTER_MICROS;
            closing.add(new LockCommand.Tick(endMicros, monotonicMicros, true));
        }
        // Each tick processes at most 200 deadlines.
        for (int left = steps.size(); left >= 0; left -= 200) {
            closing.add(new LockCommand.Tick(endMicros + LONG_AFTER_MICROS));
        }
        return closing;
    }

    @Override
    public int size() {
        return steps.size();
    }

    @Override
    public Trace without(int from, int to) {
        List<LockCommand> fewer = new ArrayList<>(steps.subList(0, from));
        fewer.addAll(steps.subList(to, steps.size()));
        return new Trace(limits, zone, firstToken, fewer);
    }

    @Override
    public String toString() {
        return limits + ", " + zone + ", first token " + firstToken
                + commands().stream().map(command -> "\n  " + command).collect(Collectors.joining());
    }
}
