package io.flomd.table;

import io.flomd.table.CompoundRequest.Part;
import io.flomd.table.CompoundRequest.State;
import io.flomd.table.Families.Family;
import io.flomd.table.Families.KeptChild;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Compound;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.RequestPart;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes and reads the snapshot records for compound requests and for families. A family is a parent lock with its
 * child locks.
 */
final class CompoundRecords {
    private CompoundRecords() {}

    /** Writes a compound request. Its claims are separate records, which refer to it by session and request number. */
    static void write(CompoundRequest compound, SnapshotWriter out) {
        List<RequestPart> requested = new ArrayList<>();
        compound.parts.forEach(part -> requested.add(part.requested));
        out.writeLong(compound.number);
        out.writeLong(compound.arrival);
        out.writeLong(compound.sinceMicros);
        out.writeCompound(new Compound(requested, compound.beside(), false));
        out.writeBoolean(compound.request.mayWait());
        out.writeOptional(compound.request.task());
        out.writeOptions(compound.request.options());
        for (Part part : compound.parts) {
            out.writeName(part.filedName);
            out.writeOptional(part.inherited);
            out.writeLong(part.parentToken);
        }
        out.writeBoolean(compound.task != null);
        out.writeOptional(compound.outermostWaiting);
        out.writeBoolean(compound.state == State.HELD);
        out.writeInt(compound.stepsBack);
        out.writeBoolean(compound.mustStepBack);
        out.writeOptional(compound.loss == null ? null : compound.loss.name());
    }

    static CompoundRequest readRequest(LockTable table, Session session, SnapshotReader in) {
        long number = in.readLong();
        long arrival = in.readLong();
        long sinceMicros = in.readLong();
        AcquireRequest request =
                AcquireRequest.of(in.readCompound(), in.readBoolean(), in.readOptional(), in.readOptions());
        List<Part> parts = new ArrayList<>();
        for (RequestPart requested : request.parts()) {
            parts.add(new Part(requested, in.readName(), in.readOptional(), in.readLong()));
        }
        if (session.compound(number) != null || arrival < 0 || arrival >= table.state.nextArrival) {
            throw in.damaged("session " + session.id + " cannot have request " + number + " as arrival " + arrival);
        }
        CompoundRequest compound =
                new CompoundRequest(table.compounds, session, number, arrival, sinceMicros, request, parts);
        compound.isAnswered = true;
        compound.task = in.readBoolean() ? request.task() : null;
        compound.outermostWaiting = in.readOptional();
        compound.state = in.readBoolean() ? State.HELD : State.ACQUIRING;
        compound.stepsBack = in.readInt();
        compound.mustStepBack = in.readBoolean() && compound.isIncomplete();
        String loss = in.readOptional();
        compound.loss = loss == null
                ? null
                : RequestOutcome.of(LeaseStatus.valueOf(loss), null, 0).status();
        table.compounds.add(compound);
        return compound;
    }

    /**
     * Writes a parent lock's family, including the child locks that are kept for their keep time. The other child locks
     * are written with their requests, and refer to the parent by its token.
     */
    static void write(Family family, SnapshotWriter out) {
        out.writeName(family.parent.name);
        out.writeLong(family.parent.token);
        out.writeBoolean(family.hasEnded);
        out.writeBoolean(family.rollsBack);
        out.writeInt(family.kept.size());
        for (KeptChild child : family.kept.values()) {
            out.writeName(child.claim().name);
            out.writeLong(child.claim().token);
            out.writeName(child.name());
            out.writeInt(child.quantity());
        }
    }

    static void readFamily(LockTable table, SnapshotReader in) {
        Family family = table.families.familyOf(in.readName(), in.readLong());
        family.hasEnded = in.readBoolean();
        family.rollsBack = in.readBoolean();
        for (int left = in.readCount(); left > 0; left--) {
            Resource resource = table.resources.get(in.readName().resource());
            long token = in.readLong();
            Claim claim = resource == null ? null : resource.holder(token);
            if (claim == null) {
                throw in.damaged("no kept lock has token " + token);
            }
            table.families.addKept(family, new KeptChild(claim, in.readName(), in.readInt()));
        }
    }
}
