package io.flomd.cluster;

import io.flomd.table.CommandCodec;
import io.flomd.table.SnapshotWriter;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.Wish;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/**
 * Generates a replicated log in which leaders change, and nodes join, stop, make promises, expire and are removed while
 * their clients hold locks. Some operations come from an earlier epoch of their node.
 */
public final class RandomLog {
    private static final long SECOND = 1_000_000;
    private static final int ENTRIES_PER_LOWER_LEVEL = 20;
    private static final SessionInfo CLIENT = new SessionInfo("tcp", "c", null, 0);
    private static final LockCommand.Configure SETTINGS =
            new LockCommand.Configure(1, 0, LockLimits.INITIAL.with(TableLimit.LEASES, 100), TableZone.UTC);

    private final Random random;
    private final ClusterState state = new ClusterState((command, effects) -> {});
    private long term;
    private long wallMicros = SECOND;
    private long elapsedMicros;
    private long lastClient;

    private RandomLog(Random random) {
        this.random = random;
    }

    /** Returns input for {@link LogReplay} that soon reaches this table level, with a checksum after each entry. */
    public static List<String> generate(Random random, int level, int entries) {
        RandomLog log = new RandomLog(random);
        List<String> lines = new ArrayList<>();
        lines.add("# Entries of a replicated log with their terms, and the checksums that LogReplay computes.");
        for (int index = 1; index <= entries; index++) {
            SnapshotWriter out = new SnapshotWriter();
            log.writeHead(out);
            int reached = log.state.locks().level();
            if (reached < level && index % ENTRIES_PER_LOWER_LEVEL == 0) {
                EntryOperations.writeRaiseLevel(out, reached + 1, "test");
            } else {
                log.writeOperation(out);
            }
            byte[] entry = out.toBytes();
            log.state.apply(log.term, entry);
            lines.add(log.term + " " + HexFormat.of().formatHex(entry));
            lines.add("=");
        }
        return lines;
    }

    private void writeHead(SnapshotWriter out) {
        long passedMicros = random.nextInt(3) * SECOND / 2;
        wallMicros += passedMicros;
        elapsedMicros += passedMicros;
        EntryCodec.TermStart start = null;
        if (term == 0 || oneIn(25)) {
            term++;
            wallMicros += oneIn(2) ? seconds(10) : 0;
            elapsedMicros = 0;
            start = new EntryCodec.TermStart(seconds(5), SETTINGS);
        }
        EntryCodec.writeHead(out, new EntryCodec.Head(EntryCodec.VERSION, term, wallMicros, elapsedMicros, start));
    }

    private void writeOperation(SnapshotWriter out) {
        String id = "n" + random.nextInt(3);
        KnownNode node = state.node(id);
        int level = state.locks().level();
        if (node != null && oneIn(node.removal.isEmpty() ? 30 : 2)) {
            EntryOperations.writeBarNode(out, id, node.removal.isEmpty() ? "test" : "");
        } else if (node == null || oneIn(node.open ? 15 : 2)) {
            EntryOperations.writeOpenNode(
                    out, id, node == null ? 1 : node.epoch + 1, random.nextInt(2), wallMicros, level);
        } else if (oneIn(60)) {
            EntryOperations.writeRecover(out, term - random.nextInt(2));
        } else {
            long epoch = node.epoch - (oneIn(12) ? 1 : 0);
            switch (random.nextInt(level >= 6 ? 12 : 9)) {
                case 0 -> EntryOperations.writeRenew(out, node.number, epoch, wallMicros);
                case 1 -> EntryOperations.writeExpireNode(out, node.number, epoch);
                case 2 -> EntryOperations.writeCloseNode(out, node.number, epoch);
                case 3 -> EntryOperations.writeSetLossGrace(out, seconds(6) - SECOND);
                case 9, 10, 11 -> EntryOperations.writeDeparture(out, node.number, epoch, oneIn(2), oneIn(2));
                default -> {
                    List<LockCommand> commands = newClient(node);
                    EntryOperations.writeCommands(out, node.number, epoch, node.lastCommand + 1, commands.size());
                    commands.forEach(command -> CommandCodec.write(command, out));
                }
            }
        }
    }

    private List<LockCommand> newClient(KnownNode node) {
        LeaseKey key = new LeaseKey(++lastClient << 5, 1);
        SessionId id = oneIn(3) ? key.session() : new SessionId(node.number, lastClient);
        AcquireRequest request = Wish.of("r" + random.nextInt(8)).request();
        List<LockCommand> commands = new ArrayList<>();
        if (id.isLease()) {
            commands.add(new LeaseCommand.Open(key, 0, CLIENT, seconds(8)));
            commands.add(new LeaseCommand.Acquire(key, 1, 0, request, new LockTimes(0, 0, seconds(20))));
        } else {
            commands.add(new LockCommand.OpenSession(id, 0, CLIENT));
            commands.add(new LockCommand.Acquire(id, 1, 0, request));
        }
        if (state.locks().level() >= 6 && oneIn(2)) {
            commands.add(new LockCommand.MakePromise(id, 0, key, seconds(15)));
        }
        return commands;
    }

    private long seconds(int max) {
        return (1 + random.nextInt(max)) * SECOND;
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }
}
