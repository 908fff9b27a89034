package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.RequestView;
import io.flomd.table.model.RequestView.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Describes requests for the pages of a listing. */
final class RequestViews {
    private RequestViews() {}

    /**
     * Returns a view of the request to which the claim belongs. Returns null if the request is for a single lock that
     * has no parent and no children.
     */
    static @Nullable RequestView of(Families families, Claim claim) {
        CompoundRequest compound = claim.compound();
        if (compound != null) {
            return of(families, compound);
        } else if (claim.isWaiting() || families.isEmpty()) {
            return null;
        }
        Families.Family family = families.ofKeptChild(claim);
        int children = families.childrenOf(claim.token);
        if (family != null) {
            ResourceName name =
                    Objects.requireNonNull(family.kept.get(claim.token)).name();
            return new RequestView(List.of(new Part(name, claim.name, true, family.parent.view(), 0)), true);
        }
        return children == 0
                ? null
                : new RequestView(List.of(new Part(claim.name, claim.name, true, null, children)), true);
    }

    static RequestView of(Families families, CompoundRequest compound) {
        List<Part> parts = new ArrayList<>(compound.parts.size());
        for (CompoundRequest.Part part : compound.parts) {
            Families.Family family = families.ofParent(part.parentToken);
            Claim held = part.isHeld() ? part.claim : null;
            parts.add(new Part(
                    part.requested.resource(),
                    part.filedName,
                    held != null,
                    family == null ? null : family.parent.view(),
                    held == null ? 0 : families.childrenOf(held.token)));
        }
        return new RequestView(List.copyOf(parts), !compound.isIncomplete());
    }
}
