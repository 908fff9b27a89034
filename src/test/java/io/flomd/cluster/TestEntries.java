package io.flomd.cluster;

import io.flomd.cluster.EntryCodec.Head;
import io.flomd.cluster.EntryCodec.TermStart;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.CommandCodec;
import io.flomd.table.LockTable;
import io.flomd.table.SnapshotWriter;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import java.util.List;
import java.util.function.Consumer;

/** Builds log entries, and the operations in them, for tests. */
final class TestEntries {
    static final long LEASE = 5_000_000;
    static final long WALL = 1_700_000_000_000_000L;
    static final long PROCESS = 77;

    private TestEntries() {}

    /** Returns the first entry of a leader's term. */
    static byte[] start(long term) {
        return start(term, LEASE);
    }

    /** Returns the first entry of a leader's term, with the given lease time. */
    static byte[] start(long term, long leaseMicros) {
        return start(term, leaseMicros, WALL);
    }

    static byte[] start(long term, long leaseMicros, long wallMicros) {
        LockCommand.Configure settings =
                new LockCommand.Configure(0, 0, LockLimits.INITIAL.with(TableLimit.LEASES, 10), TableZone.UTC);
        return written(out -> EntryCodec.writeHead(
                out, new Head(EntryCodec.VERSION, term, wallMicros, 0, new TermStart(leaseMicros, settings))));
    }

    /** Returns an entry with these operations, written {@code elapsedMicros} after the start of the term. */
    static byte[] entry(long term, long elapsedMicros, byte[]... parts) {
        return written(out -> {
            EntryCodec.writeHead(out, new Head(EntryCodec.VERSION, term, WALL + elapsedMicros, elapsedMicros, null));
            for (byte[] part : parts) {
                out.append(part);
            }
        });
    }

    /** Returns the entry in the format of releases without table levels. */
    static byte[] earlier(byte[] entry) {
        byte[] written = entry.clone();
        written[0] = 2 * EntryCodec.VERSION_1;
        return written;
    }

    static byte[] open(String name, long epoch) {
        return open(name, epoch, LockTable.NEWEST_LEVEL);
    }

    /** @param level the highest table level that the node announces */
    static byte[] open(String name, long epoch, int level) {
        return written(out -> EntryOperations.writeOpenNode(out, name, epoch, PROCESS, 0, level));
    }

    static byte[] renew(int node, long epoch) {
        return written(out -> EntryOperations.writeRenew(out, node, epoch, 0));
    }

    static byte[] check(long number) {
        return written(out -> EntryOperations.writeCheck(out, number));
    }

    static byte[] raise(int level) {
        return written(out -> EntryOperations.writeRaiseLevel(out, level, "test"));
    }

    static byte[] expire(int node, long epoch) {
        return written(out -> EntryOperations.writeExpireNode(out, node, epoch));
    }

    static byte[] close(int node, long epoch) {
        return written(out -> EntryOperations.writeCloseNode(out, node, epoch));
    }

    static byte[] lossGrace(long micros) {
        return written(out -> EntryOperations.writeSetLossGrace(out, micros));
    }

    static byte[] bar(String name, String why) {
        return written(out -> EntryOperations.writeBarNode(out, name, why));
    }

    static byte[] commands(int node, long epoch, long first, List<LockCommand> commands) {
        return written(out -> {
            EntryOperations.writeCommands(out, node, epoch, first, commands.size());
            commands.forEach(command -> CommandCodec.write(command, out));
        });
    }

    /** Returns the commands of a client that opens a session and acquires these locks without releasing them. */
    static List<LockCommand> locks(int node, long session, String... names) {
        return locks(node, session, LockMode.EX, names);
    }

    static List<LockCommand> locks(int node, long session, LockMode mode, String... names) {
        SessionId id = new SessionId(node, session);
        List<LockCommand> commands = new java.util.ArrayList<>();
        commands.add(new LockCommand.OpenSession(id, 0, new SessionInfo("tcp", "client", null, 0)));
        for (String name : names) {
            AcquireRequest request = new AcquireRequest(ResourceName.of(name), mode, 0, true, true, 0);
            commands.add(new LockCommand.Acquire(id, commands.size(), 0, request));
        }
        return commands;
    }

    private static byte[] written(Consumer<SnapshotWriter> writing) {
        SnapshotWriter out = new SnapshotWriter();
        writing.accept(out);
        return out.toBytes();
    }
}
