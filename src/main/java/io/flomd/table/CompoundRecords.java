package io.flomd.table;

import io.flomd.table.CompoundRequest.Part;
import io.flomd.table.CompoundRequest.State;
import io.flomd.table.Families.Family;
import io.flomd.table.Families.KeptChild;
import java.util.ArrayList;
import java.util.List;

/** Writes and reads the records of a snapshot that hold compound requests and families. */
final class CompoundRecords {
    private CompoundRecords() {}

    /** Leaves out the claims, which refer to the request by their session and number. */
    static void write(CompoundRequest whole, SnapshotWriter out) {
        List<RequestPart> wanted = new ArrayList<>();
        whole.parts.forEach(part -> wanted.add(part.wanted));
        out.writeLong(whole.number);
        out.writeLong(whole.arrival);
        out.writeLong(whole.sinceMicros);
        out.writeCompound(new Compound(wanted, whole.beside(), false));
        out.writeBoolean(whole.request.mayWait());
        out.writeOptional(whole.request.task());
        out.writeOptions(whole.request.options());
        for (Part part : whole.parts) {
            out.writeName(part.filedName);
            out.writeOptional(part.inherited);
            out.writeLong(part.parentToken);
        }
        out.writeBoolean(whole.task != null);
        out.writeOptional(whole.outermostWaiting);
        out.writeBoolean(whole.state == State.HELD);
        out.writeInt(whole.stepsBack);
        out.writeBoolean(whole.mustStepBack);
        out.writeOptional(whole.loss == null ? null : whole.loss.name());
    }

    static CompoundRequest readRequest(LockTable table, Session session, SnapshotReader in) {
        long number = in.readLong();
        long arrival = in.readLong();
        long sinceMicros = in.readLong();
        AcquireRequest request =
                AcquireRequest.of(in.readCompound(), in.readBoolean(), in.readOptional(), in.readOptions());
        List<Part> parts = new ArrayList<>();
        for (RequestPart wanted : request.parts()) {
            parts.add(new Part(wanted, in.readName(), in.readOptional(), in.readLong()));
        }
        if (session.compound(number) != null || arrival < 0 || arrival >= table.state.nextArrival) {
            throw in.damaged("session " + session.id + " cannot have request " + number + " as arrival " + arrival);
        }
        CompoundRequest whole =
                new CompoundRequest(table.compounds, session, number, arrival, sinceMicros, request, parts);
        whole.isAnswered = true;
        whole.task = in.readBoolean() ? request.task() : null;
        whole.outermostWaiting = in.readOptional();
        whole.state = in.readBoolean() ? State.HELD : State.ACQUIRING;
        whole.stepsBack = in.readInt();
        whole.mustStepBack = in.readBoolean() && whole.isIncomplete();
        String loss = in.readOptional();
        whole.loss = loss == null
                ? null
                : RequestOutcome.of(LeaseStatus.valueOf(loss), null, 0).standing();
        table.compounds.add(whole);
        return whole;
    }

    /** Leaves out the children that wait or run, which refer to the parent by its token. */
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
