package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.collection.SortedLongSet;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.table.timestamp.TimestampFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Issues unique timestamps to a limited number of holders (FLoM's timestamp resource). Time is divided into
 * <i>buckets</i>, whose length is the resolution of the format. There is at most one grant per bucket.
 *
 * <p>The resource never issues the same text twice. Unless the format includes the UTC offset or the epoch, a grant
 * also requires that the local time has advanced, because local times repeat when daylight saving time ends. For
 * formats that repeat, such as {@code %S}, the resource remembers the values that it has issued.
 */
final class TimestampResource extends SlotResource {
    private static final long NEVER = Long.MIN_VALUE;
    /**
     * Units of work for a grant that formats one value. If the grant must also search for the next unused value,
     * {@link #SEARCH_WORK} applies.
     */
    private static final int TEXT_WORK = 4;

    private static final int SEARCH_WORK = 40;
    /**
     * Number of future time steps, at the resolution of the format, that are searched for an unused value. If none is
     * found, the resource counts as exhausted.
     */
    private static final int BUCKETS_AHEAD = 3600;

    /** Longer formats are refused without being parsed. */
    private static final int MAX_FORMAT_LENGTH = MAX_ELEMENT_LENGTH + 8 * TimestampFormat.MAX_CODES;

    private final TimestampFormat format;
    private final long resolutionMicros;
    private long lastBucket = NEVER;
    private long lastLocalBucket = NEVER;
    private final TreeSet<String> issued = new TreeSet<>();
    /**
     * Fingerprints of the issued values. In most cases they show whether a value was already issued, without the cost
     * of formatting it.
     */
    private final SortedLongSet fingerprints = new SortedLongSet();

    private boolean exhausted;
    /** Cache of the most recently formatted value. It is not part of the snapshot. */
    private String lastText = "";

    private long lastTextMicros = NEVER;
    private @Nullable TableZone lastTextZone;
    /** Number of values that were formatted, for tests. It is not part of the snapshot. */
    int formatCount;

    private final long longestElementBytes;
    private long rememberedBytes;

    TimestampResource(ResourceName name, long order, int lifespanMillis) {
        super(name, order, lifespanMillis, name.capacity());
        this.format = new TimestampFormat(name.body(), MAX_ELEMENT_LENGTH);
        this.resolutionMicros = format.resolutionMicros();
        this.longestElementBytes = MemoryEstimate.longestElement(name);
    }

    static @Nullable Refusal refusalOf(ResourceName name) {
        if (name.body().length() > MAX_FORMAT_LENGTH) {
            return Refusal.FORMAT_TOO_LONG;
        }
        TimestampFormat format = new TimestampFormat(name.body(), MAX_ELEMENT_LENGTH);
        if (format.resolutionMicros() == 0) {
            return Refusal.FORMAT_TOO_COARSE;
        }
        return format.isTooLong() ? Refusal.FORMAT_TOO_LONG : null;
    }

    @Override
    boolean isPossible(Claim claim) {
        return !exhausted;
    }

    @Override
    int offer(ApplyContext context) {
        return free() > 0 && isOpen(context) ? 1 : 0;
    }

    @Override
    void allocate(Claim claim, ApplyContext context) {
        long now = context.nowMicros;
        TableZone zone = context.state.zone;
        String element = text(now, context.state);
        claim.element = element;
        lastBucket = bucket(now);
        lastLocalBucket = localBucket(now, zone);
        if (!format.isComplete()) {
            remember(element);
            fingerprints.add(format.fingerprint(now, zone));
            exhausted = isExhausted(context);
        }
    }

    /**
     * Whether the resource cannot issue another value, because no unused value is left or because it cannot remember
     * any more values.
     */
    private boolean isExhausted(ApplyContext context) {
        return issued.size() >= context.state.limits.get(TableLimit.TIMESTAMP_ELEMENTS)
                || !hasNewElementAhead(context.nowMicros, context.state);
    }

    /** Checks again whether the resource is exhausted, because the limit or the time zone may have changed. */
    @Override
    void settingsChanged(ApplyContext context) {
        exhausted = !issued.isEmpty() && isExhausted(context);
    }

    private void remember(String element) {
        if (issued.add(element)) {
            rememberedBytes += MemoryEstimate.ofRemembered(element.length());
        }
    }

    /**
     * Returns the size of this resource's own state. It includes the value that each waiter will receive, counted twice
     * because the resource may also have to remember that value.
     */
    @Override
    long ownBytes() {
        return super.ownBytes() + longestElementBytes * (holders.size() + 2L * waiterCount()) + rememberedBytes;
    }

    @Override
    boolean grantWaiters(ApplyContext context) {
        boolean isComplete = super.grantWaiters(context);
        if (!exhausted) {
            return isComplete;
        }
        List<Claim> refused = new ArrayList<>();
        for (Claim waiter : waitersAfter(Long.MIN_VALUE)) {
            if (!context.mayServe(refused.isEmpty())) {
                break;
            }
            refused.add(waiter);
        }
        refused.forEach(waiter -> refuseWaiter(waiter, Refusal.IMPOSSIBLE, context));
        return waiterCount() == 0;
    }

    @Override
    long nextServiceMicros(ApplyContext context) {
        if (waiterCount() == 0 || free() <= 0) {
            return Long.MAX_VALUE;
        }
        long now = context.nowMicros;
        TableZone zone = context.state.zone;
        long next = (bucket(now) + 1) * resolutionMicros;
        long local = zone.localMicros(now);
        long nextLocal = now + (Math.floorDiv(local, resolutionMicros) + 1) * resolutionMicros - local;
        long earliest = Math.min(next, nextLocal);
        if (lastBucket == NEVER) {
            return earliest;
        }
        earliest = Math.max(earliest, (lastBucket + 1) * resolutionMicros);
        return format.isUniversal() ? earliest : zone.firstAtLocal(earliest, (lastLocalBucket + 1) * resolutionMicros);
    }

    @Override
    int serviceWork() {
        return format.isComplete() ? TEXT_WORK : SEARCH_WORK;
    }

    @Override
    boolean isOpen(ApplyContext context) {
        long now = context.nowMicros;
        TableZone zone = context.state.zone;
        return bucket(now) > lastBucket
                && (format.isUniversal() || localBucket(now, zone) > lastLocalBucket)
                && (format.isComplete() || isNew(now, context.state));
    }

    private boolean isNew(long micros, TableState state) {
        return !fingerprints.contains(format.fingerprint(micros, state.zone)) && !issued.contains(text(micros, state));
    }

    private boolean hasNewElementAhead(long now, TableState state) {
        for (long ahead = 1; ahead <= BUCKETS_AHEAD; ahead++) {
            long moment = now + ahead * resolutionMicros;
            if (isNew(moment, state)) {
                return true;
            }
        }
        return false;
    }

    private String text(long micros, TableState state) {
        if (micros != lastTextMicros || !state.zone.equals(lastTextZone)) {
            lastText = format.format(micros, state.zone, !state.rules.padsEpochWithSpaces());
            lastTextMicros = micros;
            lastTextZone = state.zone;
            formatCount++;
        }
        return lastText;
    }

    private long bucket(long micros) {
        return Math.floorDiv(micros, resolutionMicros);
    }

    private long localBucket(long micros, TableZone zone) {
        return Math.floorDiv(zone.localMicros(micros), resolutionMicros);
    }

    @Override
    void writeState(SnapshotWriter out) {
        out.writeLong(lastBucket);
        out.writeLong(lastLocalBucket);
        out.writeBoolean(exhausted);
        out.writeInt(issued.size());
        for (String element : issued) {
            out.writeText(element);
        }
        out.writeInt(fingerprints.size());
        for (int i = 0; i < fingerprints.size(); i++) {
            out.writeLong(fingerprints.get(i));
        }
    }

    @Override
    void readState(SnapshotReader in) {
        lastBucket = in.readLong();
        lastLocalBucket = in.readLong();
        exhausted = in.readBoolean();
        for (int left = in.readCount(); left > 0; left--) {
            remember(in.readText());
        }
        for (int left = in.readCount(); left > 0; left--) {
            fingerprints.add(in.readLong());
        }
    }
}
