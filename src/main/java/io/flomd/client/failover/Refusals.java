package io.flomd.client.failover;

import io.flomd.client.ClientSettings;
import io.flomd.client.FailureKind;
import io.flomd.client.FlomException;
import io.flomd.client.Internals;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockNotAcquiredException.Reason;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerUnavailableException;
import io.flomd.resource.ClockCodes;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.text.EscapedText;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.ReturnCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates the exceptions for requests that were refused or timed out. A server often sends only a return code, so the
 * explanation is derived from the request.
 */
public final class Refusals {
    /** What a refusal applies to. This determines whether and where the request is retried. */
    public enum Scope {
        /** Only this request is refused: the lock is busy, a limit is reached, or an operator removed the request. */
        REQUEST,
        /**
         * The request is refused only on this connection, because the connection holds too many locks or a conflicting
         * lock.
         */
        CONNECTION,
        /** All requests are refused, because the server is shutting down. */
        SERVER,
        /** The server does not report the scope, like the original FLoM daemon. */
        UNKNOWN,
        /** All compound requests are refused, as by the original FLoM daemon. */
        UNSUPPORTED,
        /** No client holds the lock, but it is set aside for an earlier request. */
        SET_ASIDE,
        /** The request timed out while no server had it in its queue. */
        UNANSWERED
    }

    /** The remedy for a server that lacks a feature of flomd 1.3.0. */
    public static final String UPGRADE = "upgrade the server to flomd 1.3.0 or later";

    /** The prefix of the reason that a server gives if a lock has too many children or upgrades. */
    private static final String AT_LIMIT = "at most ";

    private Refusals() {}

    public static IllegalStateException clientClosed() {
        return new IllegalStateException("the client is closed");
    }

    public static FlomException silence(String server) {
        return new FlomException(ReturnCode.NETWORK_TIMEOUT, "server " + server + " did not answer");
    }

    public static FlomException shuttingDown(String server) {
        return FailureKind.TURNED_AWAY.mark(
                new ServerUnavailableException("server " + server + " is shutting down", null));
    }

    /** Creates the exception for a server that has taken this process for dead. */
    public static FlomException withdrawn(String server) {
        return FailureKind.TURNED_AWAY.mark(
                new ServerUnavailableException("server " + server + " has withdrawn the request", null));
    }

    /** Creates the exception for a stand-in that cannot know the sessions of the permanent server. */
    public static FlomException temporary(String server) {
        return new FlomException(ReturnCode.CONNECTION_CLOSED, "server " + server + " is only a temporary server");
    }

    public static FlomException noLeases(String server) {
        return new FlomException(
                ReturnCode.PROTOCOL_LEVEL_MISMATCH, "server " + server + " does not support leases; " + UPGRADE);
    }

    /** Creates the exception for a server that has refused to open a lease. */
    public static FlomException ofLease(String server, LeaseReplyAttributes reply) {
        return reply.state().equals(LeaseReplyAttributes.RETIRED)
                ? shuttingDown(server)
                : new FlomException(
                        reply.state().equals("refused") ? ReturnCode.CONTAINER_FULL : ReturnCode.INVALID_OPTION,
                        "server " + server + " refused to open a lease: " + why(reply));
    }

    /** Returns the holder that the answer names, or null if it names none. */
    static @Nullable String holder(LockAnswer answer) {
        String holder = answer.holder();
        return holder == null || holder.isEmpty() ? null : EscapedText.plain(holder);
    }

    /**
     * Creates the exception for a request that timed out.
     *
     * @param state what prevented the grant
     * @param holder the holder at the start of the wait, or null if it is unknown
     */
    private static LockNotAcquiredException timeout(
            LockRequest request, String state, @Nullable String holder, Scope scope) {
        return Internals.notAcquired(
                Reason.TIMEOUT,
                ReturnCode.NETWORK_TIMEOUT,
                request.resource(),
                state + " after " + request.waitLimitMillis() + " ms"
                        + (holder == null ? "" : "; " + holder + " held it when the wait began"),
                holder,
                scope);
    }

    /** Creates the exception for a request that timed out before any server answered. */
    static LockNotAcquiredException timeout(LockRequest request, String state) {
        return timeout(request, state, null, Scope.UNANSWERED);
    }

    /**
     * Creates the exception for a request that timed out in the queue. {@code answer} is the answer with which the
     * server queued it.
     */
    public static LockNotAcquiredException timeout(LockRequest request, String server, LockAnswer answer) {
        String state = answer.rc() == ReturnCode.LOCK_WAIT_RESOURCE.code()
                ? "no client has created it at server " + server
                : "still locked at server " + server;
        return timeout(partOf(request, answer), state, holder(answer), Scope.REQUEST);
    }

    /** Creates the exception for a request that the server refused, either immediately or after a wait. */
    public static FlomException of(LockRequest request, String server, LockAnswer answer) {
        if (!Internals.isCompound(request) || !isUnsupported(answer)) {
            return ofPart(partOf(request, answer), server, answer);
        }
        return Internals.notAcquired(
                Reason.INVALID_NAME,
                ReturnCode.INVALID_RESOURCE_NAME,
                request.resource(),
                "server " + server + " does not support multi-lock or nested requests",
                null,
                Scope.UNSUPPORTED);
    }

    /**
     * Whether the answer to a compound request shows that the server has no such requests. The original FLoM daemon
     * rejects them as invalid names, and flomd always adds a reason.
     */
    private static boolean isUnsupported(LockAnswer answer) {
        return answer.rc() == ReturnCode.INVALID_RESOURCE_NAME.code() && answer.lease() == null;
    }

    /**
     * Returns the single lock of a compound request that the answer refers to, or the whole request if the answer names
     * no lock.
     */
    static LockRequest partOf(LockRequest request, LockAnswer answer) {
        String name = answer.compound() == null ? null : answer.compound().name();
        for (LockRequest part : name == null ? List.<LockRequest>of() : request.parts()) {
            if (part.resource().bytesAsText().equals(name)) {
                return part;
            }
        }
        return request;
    }

    private static FlomException ofPart(LockRequest request, String server, LockAnswer answer) {
        boolean waited = answer.step() != LockAnswer.FIRST;
        ReturnCode code = ReturnCode.of(answer.rc());
        Reason reason = reasonOf(code);
        LeaseReplyAttributes attributes = answer.lease();
        String why = attributes == null || attributes.reason() == null ? null : EscapedText.plain(attributes.reason());
        if (code == ReturnCode.INVALID_OPTION && attributes != null) {
            return new FlomException(
                    code, "resource '" + request.resource() + "': server " + server + " rejected the request: " + why);
        } else if (reason == Reason.OTHER && !waited) {
            return protocolError(request, server, answer);
        }
        if (code == null || reason == Reason.OTHER || answer.step() == LockAnswer.LATE_REFUSAL) {
            code = ReturnCode.LOCK_CANT_LOCK;
        }
        if (reason == Reason.BUSY
                && why != null
                && (why.startsWith(LeaseReplyAttributes.LIMIT_PREFIX) || why.startsWith(AT_LIMIT))) {
            // FLoM's protocol has no return code for a limit.
            return Internals.notAcquired(
                    Reason.OTHER,
                    ReturnCode.LOCK_CANT_LOCK,
                    request.resource(),
                    "refused by server " + server + ": " + why,
                    holder(answer),
                    scope(answer));
        }
        String state = attributes == null ? "" : attributes.state();
        return switch (state) {
            case LeaseReplyAttributes.DEADLOCK -> Internals.deadlock(code, request.resource(), server, why);
            case LeaseReplyAttributes.REPLACED -> Internals.replaced(code, request.resource(), server, why);
            case LeaseReplyAttributes.NOT_COVERED, LeaseReplyAttributes.PARENT_ENDED ->
                Internals.notAcquired(
                        reason,
                        code,
                        request.resource(),
                        "refused by server " + server + ": " + why,
                        null,
                        Scope.REQUEST);
            default ->
                Internals.notAcquired(
                        reason,
                        code,
                        request.resource(),
                        describe(reason, request, server, answer, why),
                        holder(answer),
                        reason == Reason.BUSY ? scope(answer) : Scope.REQUEST);
        };
    }

    /**
     * Returns the message for an ordinary refusal.
     *
     * @param why the reason that the server gave, or null
     */
    private static String describe(
            Reason reason, LockRequest request, String server, LockAnswer answer, @Nullable String why) {
        String holder = holder(answer);
        return switch (reason) {
            case BUSY ->
                busy(request, answer.step() != LockAnswer.FIRST, server, holder == null ? "" : " by " + holder, why);
            case CANNOT_WAIT ->
                "it does not exist at server " + server + ", and the request neither creates it nor waits for it";
            case IMPOSSIBLE -> impossible(request, server);
            case INVALID_NAME -> "refused by server " + server + ": " + refusedName(request, why);
            case TIMEOUT, OTHER -> "refused by server " + server + " without a reason";
        };
    }

    private static Scope scope(LockAnswer answer) {
        LeaseReplyAttributes attributes = answer.lease();
        if (attributes == null) {
            return Scope.UNKNOWN;
        }
        return switch (attributes.state()) {
            case LeaseReplyAttributes.RETIRED -> Scope.SERVER;
            case LeaseReplyAttributes.OTHER_CONNECTION -> Scope.CONNECTION;
            default -> LeaseReplyAttributes.SET_ASIDE.equals(attributes.reason()) ? Scope.SET_ASIDE : Scope.REQUEST;
        };
    }

    /** Creates the exception for an answer that violates the protocol. */
    public static FlomException protocolError(LockRequest request, String server, LockAnswer answer) {
        return new FlomException(
                ReturnCode.PROTOCOL_ERROR,
                "resource '" + request.resource() + "': server " + server + " answered with step " + answer.step()
                        + " and rc " + answer.rc());
    }

    private static Reason reasonOf(@Nullable ReturnCode code) {
        if (code == null) {
            return Reason.OTHER;
        }
        return switch (code) {
            case LOCK_BUSY -> Reason.BUSY;
            case LOCK_CANT_WAIT -> Reason.CANNOT_WAIT;
            case LOCK_IMPOSSIBLE -> Reason.IMPOSSIBLE;
            case INVALID_RESOURCE_NAME -> Reason.INVALID_NAME;
            default -> Reason.OTHER;
        };
    }

    private static String busy(
            LockRequest request, boolean waited, String server, String byHolder, @Nullable String why) {
        if (why != null
                && (why.equals(LeaseReplyAttributes.SET_ASIDE)
                        || (waited && !why.equals(LeaseReplyAttributes.REMOVED_BY_OPERATOR)))) {
            return "refused by server " + server + ": " + why;
        } else if (waited) {
            return "an operator has removed the request from the queue of server " + server;
        }
        if (request.mayWait()) {
            return "server " + server + " cannot queue the request: "
                    + (why == null ? "it is shutting down, or has reached a limit" : why)
                    + (byHolder.isEmpty() ? "" : "; locked" + byHolder);
        }
        return request.resource().type() == ResourceType.TIMESTAMP
                ? "locked" + byHolder + ", or the current timestamp is taken, at server " + server
                : "locked" + byHolder + " at server " + server;
    }

    private static String impossible(LockRequest request, String server) {
        ResourceName name = request.resource();
        return switch (name.type()) {
            case NUMERIC -> "it has " + name.capacity() + " units, but " + request.quantity() + " were requested";
            case SET -> "it has fewer than " + request.quantity() + " elements, or they are too long for one response";
            case TIMESTAMP ->
                "all its timestamps are used up at server " + server + " until it has been unused for its lifespan";
            case SIMPLE, HIERARCHICAL, SEQUENCE -> "server " + server + " can never grant it";
        };
    }

    /**
     * Explains a rejected name. A server also reports an invalid name if it does not know the options of the request.
     */
    private static String refusedName(LockRequest request, @Nullable String why) {
        if (!Internals.hasOptions(request)) {
            return refusedName(request.resource());
        }
        if (LeaseReplyAttributes.DENIED.equals(why)) {
            return LeaseReplyAttributes.DENIED;
        }
        return (why == null ? refusedName(request.resource()) : why)
                + "; if the server is too old for the options of this request, " + UPGRADE;
    }

    /** Explains why a server may reject a well-formed name: its access rules or one of its limits. */
    private static String refusedName(ResourceName name) {
        if (name.type() == ResourceType.TIMESTAMP && !ClockCodes.isIn(name.body(), ClockCodes.all())) {
            return "the timestamp must change at least once an hour, so its format must contain one of "
                    + String.join(" ", ClockCodes.all());
        }
        String access = "its access rules deny this client the lock";
        return switch (name.type()) {
            case HIERARCHICAL -> name.levels() == 1 ? access : access + ", or the path has too many levels";
            case SET, TIMESTAMP -> access + ", or the name is too long";
            case SIMPLE, NUMERIC, SEQUENCE -> access;
        };
    }

    public static FlomException notConnected(ClientSettings settings) {
        return new FlomException(ReturnCode.NETWORK_TIMEOUT, "not connected to a server at " + settings.server());
    }

    /** Returns the reason in the server's reply, or the name of the state if there is none. */
    public static String why(LeaseReplyAttributes attributes) {
        return attributes.reason() == null ? attributes.state() : attributes.reason();
    }
}
