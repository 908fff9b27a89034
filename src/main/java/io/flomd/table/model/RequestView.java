package io.flomd.table.model;

import io.flomd.resource.ResourceName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes the locks of a request that has several locks, a parent lock or child locks. Immutable.
 *
 * @param isComplete whether the client has received the locks; until then, those that the request holds are provisional
 */
public record RequestView(List<Part> parts, boolean isComplete) {
    /** Identifies a request in a table. */
    public record Id(SessionId session, long request) {}

    /**
     * One lock of the request.
     *
     * @param name requested name
     * @param filedName name under which views list the lock; differs from the requested one for a child
     * @param parent lock under which this one runs, or null
     * @param children number of child locks of this lock, whether they are waiting, held or kept after their release
     */
    public record Part(
            ResourceName name,
            ResourceName filedName,
            boolean isHeld,
            LockView.@Nullable Holder parent,
            int children) {}

    /** Returns the part with this internal name. */
    public Part part(ResourceName filedName) {
        for (Part part : parts) {
            if (part.filedName.equals(filedName)) {
                return part;
            }
        }
        throw new IllegalArgumentException("the request has no lock on " + filedName);
    }
}
