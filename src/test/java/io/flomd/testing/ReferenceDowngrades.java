package io.flomd.testing;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeasedLock;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.RequestPart;
import io.flomd.testing.ReferenceRequest.Holder;
import io.flomd.testing.ReferenceState.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements downgrades in the reference table. A downgrade changes held locks to weaker modes. */
record ReferenceDowngrades(ReferenceState state) {
    void ofConnection(Session session, long number, AcquireRequest asked) {
        List<Holder> holders = asked.parts().stream()
                .flatMap(part -> Stream.ofNullable(holder(session, part.resource())))
                .toList();
        if (session.id.isLease() || holders.size() < asked.parts().size() || !apply(holders, asked.parts())) {
            state.effects.add(new LockEffect.Refused(
                    session.id, number, asked.resource(), asked.mode(), Refusal.NOT_COVERED, true));
            return;
        }
        List<LeasedLock> locks = new ArrayList<>();
        for (Holder before : holders) {
            ReferenceCompound whole = before.request().whole();
            locks.add(
                    whole == null
                            ? state.holder(before.token()).leased()
                            : state.compounds
                                    .locks(whole)
                                    .get(whole.parts.indexOf(
                                            whole.part(before.request().name()))));
        }
        state.effects.add(new LockEffect.AllGranted(session.id, number, locks, true));
    }

    /** Returns the lock that the session would give up by releasing this name, or null if there is none. */
    private @Nullable Holder holder(Session session, ResourceName name) {
        ReferenceCompound whole = state.compounds.find(session, name);
        ReferenceResource resource = state.resource(name);
        if (whole != null) {
            return whole.parts.stream()
                    .filter(part -> part.wanted.resource().equals(name) && !whole.isIncomplete())
                    .flatMap(part -> Stream.ofNullable(state.compounds.holder(whole, part)))
                    .findFirst()
                    .orElse(null);
        }
        return (resource == null ? List.<Holder>of() : resource.holdersOf(session.id))
                .stream()
                        .filter(holder -> holder.request().name().equals(name)
                                && holder.request().whole() == null)
                        .findFirst()
                        .orElse(null);
    }

    /**
     * Changes either all of the locks to the wanted modes or none of them. Returns whether the locks now have the
     * wanted modes.
     */
    boolean apply(List<Holder> holders, List<RequestPart> wanted) {
        for (int i = 0; i < holders.size(); i++) {
            LockMode mode = wanted.get(i).mode();
            if (!StatelessRules.covers(holders.get(i).request().mode(), mode)
                    || !state.families.coversChildren(holders.get(i), mode)) {
                return false;
            }
        }
        for (int i = 0; i < holders.size(); i++) {
            if (holders.get(i).request().mode() != wanted.get(i).mode()) {
                change(holders.get(i), wanted.get(i).mode());
            }
        }
        return true;
    }

    private void change(Holder holder, LockMode mode) {
        ReferenceRequest request = holder.request();
        ReferenceCompound whole = request.whole();
        if (whole != null) {
            ReferenceCompound.Part part = whole.part(request.name());
            RequestPart old = part.wanted;
            part.wanted = new RequestPart(
                    old.resource(),
                    mode,
                    old.quantity(),
                    old.element(),
                    old.mayCreate(),
                    old.lifespanMillis(),
                    old.parent());
        }
        ReferenceResource resource = state.resourceOf(request);
        resource.holders.set(resource.holders.indexOf(holder), holder.inMode(mode));
        state.effects.add(
                new LockEffect.Downgraded(request.session(), request.number(), request.name(), request.mode(), mode));
        state.walkLater(resource);
    }
}
