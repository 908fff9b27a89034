package io.flomd.cluster;

import io.flomd.cluster.EntryCodec.Head;
import io.flomd.cluster.EntryCodec.TermStart;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.AcquireRequest;
import io.flomd.table.CommandCodec;
import io.flomd.table.LockCommand;
import io.flomd.table.LockLimits;
import io.flomd.table.LockTable;
import io.flomd.table.SessionId;
import io.flomd.table.SessionInfo;
import io.flomd.table.SnapshotWriter;
import io.flomd.table.timestamp.TableZone;
import java.util.List;
import java.util.function.Consumer;

/** Entries and parts of entries as a test wants them. */
final class TestEntries {
    static final long LEASE = 5_000_000;
    static final long WALL = 1_700_000_000_000_000L;
    static final long PROCESS = 77;

    private TestEntries() {}

    /** The first entry of a leader. */
    static byte[] start(long term) {
        return start(term, LEASE);
    }

    /** The first entry of a leader with another lease time. */
    static byte[] start(long term, long leaseMicros) {
        return start(term, leaseMicros, WALL);
    }

    static byte[] start(long term, long leaseMicros, long wallMicros) {
        LockCommand.Configure settings = new LockCommand.Configure(0, 0, LockLimits.INITIAL, TableZone.UTC);
        return written(out -> EntryCodec.writeHead(
                out, new Head(EntryCodec.VERSION, term, wallMicros, 0, new TermStart(leaseMicros, settings))));
    }

    /** An entry with these parts, made when its leader had led for that long. */
    static byte[] entry(long term, long elapsedMicros, byte[]... parts) {
        return written(out -> {
            EntryCodec.writeHead(out, new Head(EntryCodec.VERSION, term, WALL + elapsedMicros, elapsedMicros, null));
            for (byte[] part : parts) {
                out.append(part);
            }
        });
    }

    /** The same entry as a release without levels has written it. */
    static byte[] earlier(byte[] entry) {
        byte[] written = entry.clone();
        written[0] = 2 * EntryCodec.VERSION_1;
        return written;
    }

    static byte[] open(String name, long epoch) {
        return written(out -> EntryOperations.writeOpenNode(out, name, epoch, PROCESS, 0, LockTable.NEWEST_LEVEL));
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

    static byte[] bar(String name, String why) {
        return written(out -> EntryOperations.writeBarNode(out, name, why));
    }

    static byte[] commands(int node, long epoch, long first, List<LockCommand> commands) {
        return written(out -> {
            EntryOperations.writeCommands(out, node, epoch, first, commands.size());
            commands.forEach(command -> CommandCodec.write(command, out));
        });
    }

    /** What a client does that opens a session, takes some locks, one after another, and keeps them. */
    static List<LockCommand> locks(int node, long session, String... names) {
        SessionId id = new SessionId(node, session);
        List<LockCommand> commands = new java.util.ArrayList<>();
        commands.add(new LockCommand.OpenSession(id, 0, new SessionInfo("tcp", "client", null, 0)));
        for (String name : names) {
            AcquireRequest request = new AcquireRequest(ResourceName.of(name), LockMode.EX, 0, true, true, 0);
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
