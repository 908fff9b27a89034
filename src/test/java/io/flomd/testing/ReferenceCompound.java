package io.flomd.testing;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.RequestPart;
import io.flomd.table.model.SessionInfo;
import io.flomd.testing.ReferenceState.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A compound request in the reference table. It does not store which locks it holds or waits for, so callers search the
 * resources for them.
 */
final class ReferenceCompound {
    enum Phase {
        ACQUIRING,
        STEPPING_BACK,
        HELD,
        ENDED
    }

    final Session session;
    final long number;
    final long sinceMicros;
    final AcquireRequest asked;
    final List<Part> parts = new ArrayList<>();
    Phase phase = Phase.ACQUIRING;
    int stepsBack;
    boolean isAnswered;

    /** The task that made the request, or null once that task has made another request. */
    @Nullable
    String task;

    /** The reason why the request lost one of its locks or its parent lock, or null if it has lost neither. */
    @Nullable
    LeaseStatus loss;

    /** One lock of the request. */
    static final class Part {
        RequestPart wanted;
        final ResourceName filed;
        /** The token of the parent lock, or 0 if this part is not a child lock. */
        final long parent;

        final @Nullable String inherited;

        Part(RequestPart wanted, ResourceName filed, long parent, @Nullable String inherited) {
            this.wanted = wanted;
            this.filed = filed;
            this.parent = parent;
            this.inherited = inherited;
        }
    }

    ReferenceCompound(Session session, long number, long sinceMicros, AcquireRequest asked) {
        this.session = session;
        this.number = number;
        this.sinceMicros = sinceMicros;
        this.asked = asked;
        this.task = asked.task();
    }

    boolean isIncomplete() {
        return phase == Phase.ACQUIRING || phase == Phase.STEPPING_BACK;
    }

    boolean canStepBack() {
        return isIncomplete() && stepsBack < 16;
    }

    List<Long> beside() {
        return Objects.requireNonNull(asked.compound()).beside();
    }

    Part part(ResourceName filed) {
        return parts.stream()
                .filter(part -> part.filed.equals(filed))
                .findFirst()
                .orElseThrow();
    }

    boolean hasAskedFor(ResourceName name) {
        return parts.stream().anyMatch(part -> part.wanted.resource().equals(name));
    }

    /**
     * Returns the request for one part. If the part is a child lock, the request is for an internal path, so it has no
     * set element and no lifespan.
     */
    ReferenceRequest requestFor(Part part, long nowMicros) {
        boolean isChild = part.parent != 0;
        RequestPart wanted = part.wanted;
        AcquireRequest plain = new AcquireRequest(
                part.filed,
                wanted.mode(),
                wanted.quantity(),
                asked.mayWait(),
                isChild || wanted.mayCreate(),
                isChild ? 0 : wanted.lifespanMillis(),
                task,
                optionsWith(isChild ? null : wanted.element()));
        int priority = asked.options().priority() + (isChild ? ReferenceRequest.CHILD : 0);
        return new ReferenceRequest(session.id, number, plain, nowMicros, !isAnswered, 0, priority, this);
    }

    AcquireOptions optionsWith(@Nullable String element) {
        AcquireOptions all = asked.options();
        return new AcquireOptions(
                all.priority(), all.group(), element, all.reason(), all.takesOver(), all.waitedMillis());
    }

    LockEffect refused(Part part, Refusal refusal, @Nullable SessionInfo other, @Nullable String reason) {
        return new LockEffect.Refused(
                session.id, number, part.wanted.resource(), part.wanted.mode(), refusal, !isAnswered, other, reason);
    }

    /** Whether the request holds some locks while it waits for others. */
    boolean insists() {
        return stepsBack >= 3
                || asked.options().priority() > 0
                || asked.options().takesOver();
    }

    boolean namesParent() {
        return parts.stream().anyMatch(part -> part.wanted.parent() != null);
    }
}
