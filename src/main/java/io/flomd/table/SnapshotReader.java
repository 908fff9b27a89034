package io.flomd.table;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Compound;
import io.flomd.table.model.Delivery;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.Parent;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.RequestPart;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.StopTime;
import io.flomd.table.timestamp.TableZone;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link SnapshotWriter} wrote. For any input, it returns a value or throws
 * {@link IllegalArgumentException}, and it never allocates much more memory than the size of the input.
 */
public final class SnapshotReader {
    private final byte[] bytes;
    private final int version;
    private int position;

    /** @param version format version of the data, which callers can query to decide what to read */
    public SnapshotReader(byte[] bytes, int version) {
        this.bytes = bytes;
        this.version = version;
    }

    int version() {
        return version;
    }

    public boolean readBoolean() {
        int value = readByte();
        if (value > 1) {
            throw damaged(value + " is neither true nor false");
        }
        return value == 1;
    }

    public int readInt() {
        long value = readLong();
        if (value != (int) value) {
            throw damaged(value + " has more than 32 bits");
        }
        return (int) value;
    }

    /** Reads the number of items that follow; each takes at least one byte. */
    public int readCount() {
        int count = readInt();
        if (count < 0 || count > bytes.length - position) {
            throw damaged(count + " items cannot follow in " + (bytes.length - position) + " bytes");
        }
        return count;
    }

    public long readLong() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = readByte();
            value |= (long) (next & 0x7f) << shift;
            if ((next & 0x80) == 0) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw damaged("a number does not end");
    }

    public String readText() {
        return new String(readBytes(), StandardCharsets.UTF_8);
    }

    ResourceName readName() {
        ResourceName parsed = ResourceName.ofBytes(readBytes());
        if (parsed == null) {
            throw damaged("this is not a resource name");
        }
        return parsed;
    }

    public int readByte() {
        if (position == bytes.length) {
            throw damaged("the data ends too early");
        }
        return bytes[position++] & 0xff;
    }

    public boolean isAtEnd() {
        return position == bytes.length;
    }

    public void expectEnd() {
        if (!isAtEnd()) {
            throw damaged("the data should end here");
        }
    }

    public IllegalArgumentException damaged(String what) {
        return new IllegalArgumentException("damaged at byte " + position + " of " + bytes.length + ": " + what);
    }

    public byte[] readBytes() {
        int count = readCount();
        byte[] read = Arrays.copyOfRange(bytes, position, position + count);
        position += count;
        return read;
    }

    /** Reads a table level that this release knows. */
    int readLevel() {
        int level = readInt();
        if (level < LockTable.FIRST_LEVEL || level > LockTable.NEWEST_LEVEL) {
            throw new IllegalArgumentException("the lock table is at level " + level
                    + ", but this release supports levels up to " + LockTable.NEWEST_LEVEL);
        }
        return level;
    }

    SessionId readId() {
        return new SessionId(readInt(), readLong());
    }

    LeaseKey readKey() {
        return new LeaseKey(readLong(), readLong());
    }

    StopTime readStopTime() {
        return new StopTime(readLong(), readBoolean());
    }

    LockTimes readTimes() {
        long waitMicros = readLong();
        long holdMicros = readLong();
        long keep = readLong();
        if (keep >= 0) {
            return new LockTimes(waitMicros, holdMicros, keep);
        }
        Delivery delivery = Delivery.valueOf(readText());
        if (delivery == Delivery.RECEIVED) {
            throw damaged("a negative keep time announces an incomplete delivery, but the grant was received");
        }
        return new LockTimes(waitMicros, holdMicros, ~keep, delivery);
    }

    RequestOutcome readEnd() {
        LeaseStatus status = LeaseStatus.valueOf(readText());
        String refusal = readOptional();
        return RequestOutcome.of(status, refusal == null ? null : Refusal.valueOf(refusal), readLong());
    }

    SessionInfo readInfo() {
        return new SessionInfo(readText(), readText(), readOptional(), readOptional(), readOptional(), readLong());
    }

    /** Reads a client description in the format of earlier versions, which has no principal and no process name. */
    SessionInfo readShortInfo() {
        return new SessionInfo(readText(), readText(), readOptional(), readLong());
    }

    /** Reads the name of a claim, which must belong to the resource. */
    ResourceName readNameIn(Resource resource) {
        ResourceName name = readName();
        if (!name.resource().equals(resource.name)) {
            throw damaged(name + " is not a lock of resource " + resource.name);
        }
        return name;
    }

    AcquireRequest readRequest() {
        return new AcquireRequest(
                readName(), LockMode.ofCode(readInt()), readInt(), readBoolean(), readBoolean(), readInt());
    }

    Compound readCompound() {
        List<RequestPart> parts = new ArrayList<>();
        for (int left = readCount(); left > 0; left--) {
            parts.add(new RequestPart(
                    readName(),
                    LockMode.ofCode(readInt()),
                    readInt(),
                    readOptional(),
                    readBoolean(),
                    readInt(),
                    readBoolean() ? readParent() : null));
        }
        return new Compound(parts, readLongs(), readBoolean());
    }

    List<Long> readLongs() {
        List<Long> values = new ArrayList<>();
        for (int left = readCount(); left > 0; left--) {
            values.add(readLong());
        }
        return values;
    }

    private Parent readParent() {
        long token = readLong();
        return new Parent(token, token == 0 ? readKey() : null, readBoolean());
    }

    AcquireOptions readOptions() {
        return new AcquireOptions(readInt(), readOptional(), readOptional(), readOptional(), readBoolean(), readInt());
    }

    LockLimits readLimits() {
        return readLimits(readCount());
    }

    /** Reads the given number of limits. The caller supplies that number, because earlier formats do not store it. */
    LockLimits readLimits(int count) {
        long[] numbers = new long[count];
        for (int i = 0; i < count; i++) {
            numbers[i] = readLong();
        }
        return LockLimits.of(numbers);
    }

    TableZone readZone() {
        String id = readText();
        List<TableZone.Period> periods = new ArrayList<>();
        for (int left = readCount(); left > 0; left--) {
            periods.add(new TableZone.Period(readLong(), readInt(), readText()));
        }
        return new TableZone(id, periods);
    }

    @Nullable
    String readOptional() {
        return readBoolean() ? readText() : null;
    }
}
