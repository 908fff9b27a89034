package io.flomd.table;

import io.flomd.resource.ResourceName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** Refuses all waiting requests of a group that share a name, except for the latest one. */
final class Groups {
    /** How much two sendings of one request may seem to differ in their begin, because of delays and clocks. */
    static final long SAME_REQUEST_MICROS = 1_000_000;

    static final String REPLACED_BY = "replaced by ";

    /** A request that may belong to a group. */
    interface Member {
        Session owningSession();

        /** Describes the client to others, with the reason of the request. */
        SessionInfo client();

        /** Returns since when the client has wanted the lock, also from other servers. */
        long waitStartMicros();
    }

    private final LockTable table;
    /** Incomplete compound requests, once for each requested name. */
    private final GroupIndex<CompoundRequest> compounds = new GroupIndex<>();

    Groups(LockTable table) {
        this.table = table;
    }

    void add(CompoundRequest compound) {
        String group = compound.request.options().group();
        compound.parts.forEach(part -> compounds.add(part.requested.resource(), group, compound.arrival, compound));
    }

    void remove(CompoundRequest compound) {
        String group = compound.request.options().group();
        compound.parts.forEach(part -> compounds.remove(part.requested.resource(), group, compound.arrival));
    }

    /** Applies the rule to a new plain request that has a group and was not refused. */
    void replaceOthers(Claim claim) {
        Resource resource = claim.attachment.resource;
        List<Member> members = members(Objects.requireNonNull(claim.options.group()), List.of(claim.name));
        resource.serve(replace(claim, claim.isWaiting(), members), table.context);
    }

    /** Applies the rule to a new compound request that has a group and was not refused. */
    void replaceOthers(CompoundRequest compound) {
        List<ResourceName> names = new ArrayList<>();
        compound.parts.forEach(part -> names.add(part.requested.resource()));
        List<Member> members =
                members(Objects.requireNonNull(compound.request.options().group()), names);
        replace(compound, compound.isIncomplete(), members)
                .forEach(waiter -> table.serveLater(waiter.attachment.resource));
    }

    /** Returns the plain waiters in the order of their queues, and then the compound requests in order of arrival. */
    private List<Member> members(String group, List<ResourceName> names) {
        Map<ResourceName, List<Claim>> byResource = new LinkedHashMap<>();
        NavigableMap<Long, CompoundRequest> compoundsByArrival = new TreeMap<>();
        for (ResourceName name : names) {
            byResource
                    .computeIfAbsent(name.resource(), any -> new ArrayList<>())
                    .addAll(table.liveCounts.groupWaiters.of(name, group));
            compounds.of(name, group).forEach(compound -> compoundsByArrival.put(compound.arrival, compound));
        }
        List<Member> members = new ArrayList<>();
        for (List<Claim> waiters : byResource.values()) {
            waiters.sort(Comparator.comparingLong(waiter -> waiter.order));
            members.addAll(waiters);
        }
        members.addAll(compoundsByArrival.values());
        return members;
    }

    /** Returns the plain waiters that were refused. The caller must grant other waiters afterwards. */
    private List<Claim> replace(Member arriving, boolean waits, List<Member> members) {
        List<Member> replaced = new ArrayList<>();
        Member latest = arriving;
        for (Member other : members) {
            if (other != arriving && isLater(other, arriving)) {
                latest = other;
            } else if (other != arriving) {
                replaced.add(other);
            }
        }
        if (latest != arriving && waits) {
            replaced.add(arriving);
        }
        SessionInfo successor = latest.client();
        String reason = REPLACED_BY + successor.displayName();
        List<Claim> plain = new ArrayList<>();
        for (Member member : replaced) {
            if (member instanceof CompoundRequest compound) {
                table.compounds.refuse(compound, Refusal.REPLACED, successor, reason);
            } else if (member instanceof Claim waiter) {
                waiter.attachment.resource.refuseWaiter(waiter, Refusal.REPLACED, successor, reason, table.context);
                plain.add(waiter);
            }
        }
        return plain;
    }

    /**
     * Whether the waiter's client began to want the lock after that of a new request. False if the waiter may be the
     * same request at a failed server, because the request would otherwise be replaced by itself.
     */
    private static boolean isLater(Member waiter, Member arriving) {
        String process = waiter.client().process();
        boolean mayBeTheSame = waiter.owningSession() != arriving.owningSession()
                && process != null
                && process.equals(arriving.client().process());
        return waiter.waitStartMicros() - arriving.waitStartMicros() > (mayBeTheSame ? SAME_REQUEST_MICROS : 0);
    }
}
