package io.flomd.access;

import io.flomd.access.AccessRules.AccessDecision;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import java.util.List;

/**
 * Checks requests against the access rules, and reports denied ones. Thread-safe if its listener is.
 *
 * @param rules rules that are checked first
 * @param fallback rules that apply if none of {@code rules} matches; they are enforced even in a dry run
 * @param isDryRun whether {@code rules} only report what they would deny
 */
public record AccessControl(AccessRules rules, AccessRules fallback, boolean isDryRun, Listener listener) {
    /** Allows everything except a shutdown. */
    public static final AccessControl OPEN = new AccessControl(
            AccessRules.of(List.of("deny what=shutdown")),
            AccessRules.of(List.of()),
            false,
            (request, rule, isDryRun) -> {});

    /** Receives denied requests, on the caller's thread. Must not block. */
    public interface Listener {
        /**
         * Called for each denied request.
         *
         * @param rule name of the rule that denies the request
         * @param isDryRun true if the request is allowed nevertheless
         */
        void onDenied(AccessRequest request, String rule, boolean isDryRun);
    }

    /** Whether a client may request this single lock. */
    public boolean allowsLock(AccessSubject subject, AcquireRequest request) {
        ResourceName resource = request.resource();
        LockMode mode = request.mode();
        AcquireOptions options = request.options();
        return !subject.hasRemovedToken()
                && allows(subject, AccessAction.LOCK, resource, mode)
                && (!request.mayWait() || allows(subject, AccessAction.WAIT, resource, mode))
                && (!request.mayCreate() || allows(subject, AccessAction.CREATE, resource, mode))
                && (options.priority() == 0 || allows(subject, AccessAction.PRIORITY, resource, mode))
                && (options.group() == null || allows(subject, AccessAction.REPLACE, resource, mode));
    }

    private boolean allows(AccessSubject subject, AccessAction action, ResourceName resource, LockMode mode) {
        // If no rule concerns this action, which is the usual case, allow it without allocating an AccessRequest.
        return !(rules.hasRuleFor(action) || fallback.hasRuleFor(action))
                || allows(new AccessRequest(subject, action, resource, mode));
    }

    /** Whether the request is allowed. If a rule denies the request, the listener is notified. */
    public boolean allows(AccessRequest request) {
        if (request.subject().hasRemovedToken()) {
            return false;
        }
        AccessDecision first = rules.decide(request);
        if (isDryRun && !first.allowed()) {
            listener.onDenied(request, first.rule(), true);
        }
        AccessDecision decision = decision(request, first);
        if (!decision.allowed()) {
            listener.onDenied(request, decision.rule(), false);
        }
        return decision.allowed();
    }

    /**
     * Whether the client may be told that other clients use the resource. This is allowed if the client may lock the
     * resource. A denial is not reported to the listener.
     */
    public boolean maySee(AccessSubject subject, ResourceName resource) {
        AccessRequest request = new AccessRequest(subject, AccessAction.LOCK, resource, LockMode.EX);
        return decision(request, rules.decide(request)).allowed();
    }

    /** Whether only the fallback denies the request. The listener is not notified. */
    public boolean isDeniedByFallback(AccessRequest request) {
        return !request.subject().hasRemovedToken()
                && (isDryRun || rules.decide(request).rule().isEmpty())
                && !fallback.decide(request).allowed();
    }

    private AccessDecision decision(AccessRequest request, AccessDecision first) {
        return isDryRun || first.rule().isEmpty() ? fallback.decide(request) : first;
    }
}
