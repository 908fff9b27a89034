package io.flomd.testing;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.RequestPart;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements request groups in the reference table. If several requests of a group wait for the same name, the newest
 * one replaces the others.
 */
record ReferenceGroups(ReferenceState state) {
    /**
     * A plain or a compound request.
     *
     * @param begunMicros when the client began to wait, including waits on other servers
     */
    private record Member(
            SessionId session,
            long number,
            SessionInfo client,
            long begunMicros,
            @Nullable ReferenceRequest plain,
            @Nullable ReferenceCompound whole) {
        boolean is(Member other) {
            return session.equals(other.session) && number == other.number;
        }

        /**
         * Whether this request is newer than the other one. If the same process began both within one second, they may
         * be a single request that was resent on another session.
         */
        boolean isLaterThan(Member other) {
            String process = client.process();
            boolean mayBeTheSame =
                    !session.equals(other.session) && process != null && process.equals(other.client.process());
            return begunMicros > other.begunMicros + (mayBeTheSame ? 1_000_000 : 0);
        }
    }

    private Member member(ReferenceRequest plain) {
        return new Member(plain.session(), plain.number(), state.clientOf(plain), plain.begunMicros(), plain, null);
    }

    private static Member member(ReferenceCompound whole) {
        AcquireOptions options = whole.asked.options();
        return new Member(
                whole.session.id,
                whole.number,
                whole.session.info.withReason(options.reason()),
                whole.sinceMicros - 1_000L * options.waitedMillis(),
                null,
                whole);
    }

    void onArrival(ReferenceRequest request, ReferenceResource resource) {
        if (!replace(member(request), request.asked()).isEmpty()) {
            state.walkOnce(resource);
        }
    }

    void onArrival(ReferenceCompound whole) {
        replace(member(whole), whole.asked).forEach(waiter -> state.walkLater(state.resourceOf(waiter)));
    }

    /**
     * Refuses the waiting requests of the group that a newer request replaces. Returns the refused requests that are
     * not compound.
     */
    private List<ReferenceRequest> replace(Member arriving, AcquireRequest asked) {
        List<Member> group = waitingLike(asked);
        List<Member> later =
                group.stream().filter(member -> member.isLaterThan(arriving)).toList();
        List<Member> replaced = new ArrayList<>(group);
        replaced.removeIf(member -> later.contains(member) || member.is(arriving));
        if (!later.isEmpty()) {
            group.stream().filter(arriving::is).forEach(replaced::add);
        }
        SessionInfo successor = (later.isEmpty() ? arriving : later.get(later.size() - 1)).client;
        String reason = "replaced by " + successor.displayName();
        List<ReferenceRequest> plain = new ArrayList<>();
        for (Member member : replaced) {
            if (member.whole != null) {
                state.compounds.refuse(member.whole, Refusal.REPLACED, successor, reason);
            } else if (member.plain != null) {
                state.refuse(member.plain, Refusal.REPLACED, successor, reason);
                plain.add(member.plain);
            }
        }
        return plain;
    }

    /**
     * Returns the waiting requests that are in the same group as the given request and ask for at least one of its
     * names. Plain requests come before compound ones.
     */
    private List<Member> waitingLike(AcquireRequest asked) {
        String group = asked.options().group();
        List<ResourceName> names =
                asked.parts().stream().map(RequestPart::resource).toList();
        List<Member> members = new ArrayList<>();
        names.stream()
                .flatMap(name -> Stream.ofNullable(state.resource(name)))
                .distinct()
                .flatMap(resource -> resource.waiters.stream())
                .filter(waiter -> waiter.whole() == null && names.contains(waiter.name()))
                .filter(waiter -> Objects.equals(group, waiter.asked().options().group()))
                .forEach(waiter -> members.add(member(waiter)));
        state.compounds.all.stream()
                .filter(whole -> whole.isIncomplete() && names.stream().anyMatch(whole::hasAskedFor))
                .filter(whole -> Objects.equals(group, whole.asked.options().group()))
                .forEach(whole -> members.add(member(whole)));
        return members;
    }
}
