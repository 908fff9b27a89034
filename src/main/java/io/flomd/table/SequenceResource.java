package io.flomd.table;

import io.flomd.resource.ResourceName;
import java.util.ArrayDeque;
import java.util.Deque;

/** A generator of unique numbers, with a bounded number of holders (FLoM protocol, sequence resource). */
final class SequenceResource extends SlotResource {
    /** Next new value, unsigned. */
    private int next = 1;
    /** Values to issue again after a rollback; only for transactional sequences. */
    private final Deque<Integer> returned = new ArrayDeque<>();

    SequenceResource(ResourceName name, long order, int lifespanMillis) {
        super(name, order, lifespanMillis, name.capacity());
    }

    @Override
    void allocate(Claim claim, ApplyContext context) {
        Integer again = returned.poll();
        if (again == null) {
            claim.value = next;
            next = next == -1 ? 1 : next + 1;
        } else {
            claim.value = again;
        }
        claim.element = Integer.toUnsignedString(claim.value);
    }

    @Override
    void reclaim(Claim claim, boolean rollback) {
        if (rollback && name.isTransactional()) {
            returned.add(claim.value);
        }
    }

    @Override
    long ownBytes() {
        return super.ownBytes() + MemoryEstimate.NUMBER * (holders.size() + returned.size());
    }

    @Override
    void writeState(SnapshotWriter out) {
        out.writeInt(next);
        out.writeInt(returned.size());
        for (int value : returned) {
            out.writeInt(value);
        }
    }

    @Override
    void readState(SnapshotReader in) {
        next = in.readInt();
        for (int left = in.readCount(); left > 0; left--) {
            returned.add(in.readInt());
        }
    }
}
