package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Compound;
import io.flomd.table.model.Delivery;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.Parent;
import io.flomd.table.model.RequestPart;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.StopTime;
import io.flomd.table.timestamp.TableZone;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes values; equal values have equal bytes. */
public final class SnapshotWriter {
    private byte[] bytes = new byte[1024];
    private int length;

    public int length() {
        return length;
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, length);
    }

    public void clear() {
        length = 0;
    }

    public void writeBoolean(boolean value) {
        writeByte(value ? 1 : 0);
    }

    public void writeInt(int value) {
        writeLong(value);
    }

    /**
     * Writes a number in as few bytes as possible, using zigzag encoding so that small negative numbers are short as
     * well.
     */
    public void writeLong(long value) {
        long remaining = (value << 1) ^ (value >> 63);
        while ((remaining & ~0x7fL) != 0) {
            writeByte((int) (remaining & 0x7f) | 0x80);
            remaining >>>= 7;
        }
        writeByte((int) remaining);
    }

    public void writeText(String text) {
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        writeBytes(encoded);
    }

    void writeName(ResourceName name) {
        writeBytes(name.toBytes());
    }

    /** Writes encoded bytes without their length. */
    public void append(byte[] written) {
        reserve(written.length);
        System.arraycopy(written, 0, bytes, length, written.length);
        length += written.length;
    }

    public void writeBytes(byte[] value) {
        writeInt(value.length);
        append(value);
    }

    public void writeByte(int value) {
        reserve(1);
        bytes[length++] = (byte) value;
    }

    private void reserve(int more) {
        if (length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + more));
        }
    }

    void writeId(SessionId id) {
        writeInt(id.nodeId());
        writeLong(id.counter());
    }

    void writeKey(LeaseKey key) {
        writeLong(key.high());
        writeLong(key.low());
    }

    void writeStopTime(StopTime time) {
        writeLong(time.micros());
        writeBoolean(time.outlivesProcess());
    }

    void writeTimes(LockTimes times) {
        writeLong(times.waitMicros());
        writeLong(times.holdMicros());
        if (times.delivery() == Delivery.RECEIVED) {
            writeLong(times.keepMicros());
        } else {
            // No keep time is negative, so its complement announces the field that table level 6 has added.
            writeLong(~times.keepMicros());
            writeText(times.delivery().name());
        }
    }

    void writeEnd(RequestOutcome end) {
        writeText(end.status().name());
        writeOptional(end.refusal() == null ? null : end.refusal().name());
        writeLong(end.keptUntilMicros());
    }

    void writeInfo(SessionInfo info) {
        writeText(info.transport());
        writeText(info.peerAddress());
        writeOptional(info.peerId());
        writeOptional(info.principal());
        writeOptional(info.process());
        writeLong(info.sinceMicros());
    }

    void writeRequest(AcquireRequest request) {
        writeName(request.resource());
        writeInt(request.mode().code());
        writeInt(request.quantity());
        writeBoolean(request.mayWait());
        writeBoolean(request.mayCreate());
        writeInt(request.lifespanMillis());
    }

    void writeCompound(Compound compound) {
        writeInt(compound.parts().size());
        for (RequestPart part : compound.parts()) {
            writeName(part.resource());
            writeInt(part.mode().code());
            writeInt(part.quantity());
            writeOptional(part.element());
            writeBoolean(part.mayCreate());
            writeInt(part.lifespanMillis());
            writeParent(part.parent());
        }
        writeLongs(compound.beside());
        writeBoolean(compound.downgrades());
    }

    void writeLongs(List<Long> values) {
        writeInt(values.size());
        values.forEach(this::writeLong);
    }

    private void writeParent(@Nullable Parent parent) {
        writeBoolean(parent != null);
        if (parent != null) {
            writeLong(parent.token());
            if (parent.lease() != null) {
                writeKey(parent.lease());
            }
            writeBoolean(parent.isOptional());
        }
    }

    void writeOptions(AcquireOptions options) {
        writeInt(options.priority());
        writeOptional(options.group());
        writeOptional(options.element());
        writeOptional(options.reason());
        writeBoolean(options.takesOver());
        writeInt(options.waitedMillis());
    }

    void writeLimits(LockLimits limits) {
        long[] numbers = limits.toNumbers();
        writeInt(numbers.length);
        for (long number : numbers) {
            writeLong(number);
        }
    }

    void writeZone(TableZone zone) {
        writeText(zone.id());
        writeInt(zone.periods().size());
        for (TableZone.Period period : zone.periods()) {
            writeLong(period.fromSecond());
            writeInt(period.offsetSeconds());
            writeText(period.name());
        }
    }

    void writeOptional(@Nullable String text) {
        writeBoolean(text != null);
        if (text != null) {
            writeText(text);
        }
    }
}
