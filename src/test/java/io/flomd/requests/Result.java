package io.flomd.requests;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The actual or expected result of a request, as its client sees it.
 *
 * @param states the possible states of the request; there is more than one if the interface reports several states in
 *     the same way
 * @param text the message that the client has received, or words that the message must contain
 */
record Result(Set<String> states, String text) {
    static final Result WAITING = of("waiting");
    static final Result ENDED = of("ended");

    /** The state of a request after the server has closed its connection or ended its lease. */
    static final String CUT_OFF = "cut off";

    record Lock(String name, long token, @Nullable String element) {
        @Override
        public String toString() {
            return name + " #" + token + (element == null ? "" : " '" + element + "'");
        }
    }

    static Result of(String state) {
        return new Result(Set.of(state), "");
    }

    static Result of(String text, String... states) {
        return new Result(Set.of(states), text);
    }

    static Result held(List<Lock> locks) {
        return of("held " + locks.stream().map(Lock::toString).sorted().collect(Collectors.joining(", ")));
    }

    /** Returns the result of {@code flom --take}, which prints elements but no tokens. */
    static Result taken(List<String> elements) {
        return of("taken " + elements.stream().sorted().toList());
    }

    /** Converts the library's message about a refusal, which the command also prints, to a result. */
    static Result ofRefusal(String message) {
        if (message.contains("access rule")) {
            return of(message, "refused DENIED");
        } else if (message.contains("max-waiters")) {
            return of(message, "refused TOO_MANY_WAITERS");
        } else if (message.contains("set aside")) {
            return of(message, "refused SET_ASIDE");
        } else if (message.contains("replaced")) {
            return of(message, "refused REPLACED");
        } else if (message.contains("deadlock") || message.contains("this thread")) {
            return of(message, "refused DEADLOCK");
        } else if (message.matches("(?s).*(does not cover|does not hold|belongs to another task).*")) {
            return of(message, "refused NOT_COVERED");
        } else if (message.contains("the wait timed out")) {
            return of(message, "refused TIMED_OUT");
        } else if (message.matches(
                "(?s).*refused by server \\S+ (the lock .* has ended|its parent lock is no longer held|repair-|job-).*")) {
            // If an operator has revoked the parent lock, the message contains only the operator's reason.
            return of(message, "refused PARENT_ENDED");
        } else if (message.contains("has removed the request from the queue")) {
            return of(message, "refused REVOKED");
        } else if (message.contains("own connection or lease")) {
            return of(message, "refused WAITS_FOR_ITSELF");
        } else if (message.contains("it does not exist")) {
            return of(message, "refused NO_SUCH_RESOURCE");
        } else if (message.matches("(?s).*(were requested|has fewer than|timestamps are used up).*")) {
            return of(message, "refused IMPOSSIBLE");
        } else if (message.matches("(?s).*(shutting down|no server accepted the request|about to end).*")) {
            return of(message, "refused RETIRED", CUT_OFF);
        }
        return of(message, message.contains("': locked") ? "refused BUSY" : "failed");
    }

    /** Converts the library's message about a lost lock, which the command also prints, to a result. */
    static Result ofLoss(String message) {
        if (message.contains("an operator revoked")) {
            return of(message, "lost REVOKED", CUT_OFF);
        } else if (message.matches("(?s).*(under which it runs has ended|parent lock is no longer held).*")) {
            return of(message, "lost PARENT_ENDED");
        } else if (message.contains("its hold time of")) {
            return of(message, "lost EXPIRED");
        }
        return of(message, message.contains("has terminated the lease") ? CUT_OFF : "lost");
    }

    boolean meets(Result expected) {
        return !Collections.disjoint(states, expected.states) && text.contains(expected.text);
    }

    @Override
    public String toString() {
        return states.stream().sorted().collect(Collectors.joining(" or ")) + (text.isEmpty() ? "" : " (" + text + ")");
    }
}
