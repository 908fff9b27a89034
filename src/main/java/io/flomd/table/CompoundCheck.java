package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.CompoundRequest.Part;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.TableLimit;
import io.flomd.text.BoundedText;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Validates all parts of a new compound request before the first one is acquired. Without this check, a request could
 * wait for one lock and then be refused another. A takeover could also revoke locks and then fail to get the rest.
 */
record CompoundCheck(LockTable table, Session session, long number, AcquireRequest request, List<Part> parts) {

    /** Returns null if the request may begin. */
    LockEffect.@Nullable Refused refusal() {
        if (!table.state.rules.hasCompoundRequests()) {
            return refused(parts.get(0), Refusal.IMPOSSIBLE, "the lock table has not reached table level 4");
        }
        for (Part part : parts) {
            String problem = table.families.whyNotCovered(part.requested);
            problem = problem == null ? whyNotOwn(part) : problem;
            if (problem != null) {
                return refused(part, Refusal.NOT_COVERED, problem);
            }
            Refusal refusal = refusalOf(part);
            if (refusal != null) {
                return refused(part, refusal, null);
            }
        }
        Refusal refusal = exceededLimit();
        return refusal == null ? null : refused(parts.get(0), refusal, null);
    }

    private LockEffect.Refused refused(Part part, Refusal refusal, @Nullable String reason) {
        return new LockEffect.Refused(
                session.id,
                number,
                part.requested.resource(),
                part.requested.mode(),
                refusal,
                true,
                null,
                reason == null ? null : BoundedText.of(reason));
    }

    /**
     * Returns an error message if the request claims to own a lock that belongs to another task, and null otherwise.
     * The request may list the token of a lock that has been released, because that lock no longer blocks anything.
     */
    private @Nullable String whyNotOwn(Part part) {
        Resource resource = table.resources.get(part.filedName.resource());
        for (long token : Objects.requireNonNull(request.compound()).beside()) {
            Claim holder = resource == null ? null : resource.holder(token);
            if (holder != null && !Upgrades.isOwn(holder, request.task())) {
                return "the lock with token " + token + " belongs to another task, or its type has no modes";
            }
        }
        return null;
    }

    private @Nullable Refusal refusalOf(Part part) {
        ResourceName name = part.filedName;
        if (name.levels() > limit(TableLimit.PATH_LEVELS)) {
            return Refusal.PATH_TOO_DEEP;
        } else if (table.families.isFull(part.parentToken, parts)) {
            return Refusal.TOO_MANY_CHILDREN;
        } else if (overlapsAnother(part)) {
            return Refusal.IMPOSSIBLE;
        }
        AcquireRequest plain = part.request(request, null);
        Resource resource = table.resources.get(name.resource());
        if (resource == null) {
            Refusal refusal = Resource.refusalOf(name);
            if (refusal != null) {
                return refusal;
            } else if (!plain.mayCreate() && (!plain.mayWait() || takesOver())) {
                return Refusal.NO_SUCH_RESOURCE;
            }
            resource = Resource.create(name, 0, 0);
        }
        Claim probe = table.acquireHandler.probe(resource, plain);
        if (!resource.isPossible(probe)) {
            return Refusal.IMPOSSIBLE;
        }
        return takesOver() && table.acquireHandler.revocable(probe) == null ? Refusal.BUSY : null;
    }

    /**
     * Whether this part overlaps another part of the same request. The requested names never overlap each other, but a
     * requested name may overlap the internal name of a child lock.
     */
    private boolean overlapsAnother(Part part) {
        for (Part other : parts) {
            if (other != part && part.filedName.isSameOrBelow(other.filedName)) {
                return true;
            }
        }
        return false;
    }

    private boolean takesOver() {
        return request.options().takesOver();
    }

    private @Nullable Refusal exceededLimit() {
        Set<ResourceName> missing = new TreeSet<>();
        long bytes = MemoryEstimate.ofCompound(request);
        for (Part part : parts) {
            ResourceName resource = part.filedName.resource();
            if (!table.resources.contains(resource) && missing.add(resource)) {
                bytes += MemoryEstimate.ofResource(part.filedName);
            }
            bytes += AcquireHandler.maxBytesOf(session, part.request(request, request.task()));
        }
        long perSource = limit(TableLimit.RESOURCES_PER_SOURCE);
        String source = perSource == 0 || missing.isEmpty() ? null : session.info.source();
        if (session.locks() + parts.size() > limit(TableLimit.LOCKS_PER_SESSION)) {
            return Refusal.TOO_MANY_LOCKS;
        } else if (!missing.isEmpty() && table.resources.size() + missing.size() > limit(TableLimit.RESOURCES)) {
            return Refusal.TOO_MANY_RESOURCES;
        } else if (source != null && table.resources.countOfSource(source) + missing.size() > perSource) {
            return Refusal.TOO_MANY_RESOURCES_OF_SOURCE;
        }
        return table.memory.hasRoomFor(bytes) ? null : Refusal.TABLE_FULL;
    }

    private long limit(TableLimit limit) {
        return table.state.limits.get(limit);
    }
}
