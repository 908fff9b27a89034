package io.flomd.table.model;

import io.flomd.resource.RequestNames;
import io.flomd.resource.ResourceName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * The locks of a compound request, which asks for several locks or refers to locks that are already held. The table
 * supports such requests from table level 4 on.
 *
 * @param parts the locks, which are sorted in {@link ResourceName#ACQUISITION_ORDER}
 * @param beside fencing tokens of locks that the requesting task already holds. These locks do not block the request,
 *     which allows an upgrade to a stronger mode
 * @param downgrades whether the request of a connection only weakens the modes of locks that the connection holds
 */
public record Compound(List<RequestPart> parts, List<Long> beside, boolean downgrades) {
    public static final int MAX_PARTS = RequestNames.MAX_LOCKS;
    public static final int MAX_BESIDE = 64;

    /**
     * @throws IllegalArgumentException if there are too many parts or tokens, if one part includes another, or if a
     *     part has a parent while {@code beside} is not empty
     */
    public Compound {
        if (parts.isEmpty() || parts.size() > MAX_PARTS) {
            throw new IllegalArgumentException(
                    "a request has " + parts.size() + " locks, but must have 1 to " + MAX_PARTS);
        } else if (beside.size() > MAX_BESIDE) {
            throw new IllegalArgumentException(
                    "a request names " + beside.size() + " locks beside it, but the limit is " + MAX_BESIDE);
        }
        List<RequestPart> sorted = new ArrayList<>(parts);
        sorted.sort(Comparator.comparing(RequestPart::resource, ResourceName.ACQUISITION_ORDER));
        for (int i = 0; i < sorted.size(); i++) {
            if (i > 0) {
                RequestNames.requireSeparate(
                        sorted.get(i - 1).resource(), sorted.get(i).resource());
            }
            if (sorted.get(i).parent() != null && !beside.isEmpty()) {
                throw new IllegalArgumentException("a request cannot run both under a lock and beside one");
            }
        }
        parts = List.copyOf(sorted);
        beside = List.copyOf(new TreeSet<>(beside));
    }

    public Compound(List<RequestPart> parts) {
        this(parts, List.of(), false);
    }
}
