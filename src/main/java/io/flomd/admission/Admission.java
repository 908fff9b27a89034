package io.flomd.admission;

import io.flomd.access.AccessControl;
import io.flomd.access.AccessSubject;
import io.flomd.engine.LeaseBounds;
import io.flomd.engine.LockEngine;
import io.flomd.resource.JobMessage;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Compound;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockTimes;
import io.flomd.text.TimeWithUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The one step between decoding a lock request and submitting it. It checks the request's values, the access rules and
 * the drain, in this order. A request that cannot acquire anything new needs no permission and is admitted during a
 * drain, because a holder must always be able to weaken and finish what it has. Thread-safe.
 */
public record Admission(LockEngine engine, AccessControl access, LeaseBounds bounds) {
    private static final Verdict ADMITTED = new Verdict.Admitted(LockTimes.NONE);

    /** The lease, number and times of a request. The times are not validated yet, and 0 means none. */
    public record LeaseTerms(LeaseKey key, long number, long waitMillis, long holdMillis, long keepMillis) {}

    /** Decides a request without a lease. */
    public Verdict ofConnection(AccessSubject subject, AcquireRequest request, boolean isDraining) {
        Compound compound = request.compound();
        boolean isNew = compound == null || !compound.downgrades();
        return Objects.requireNonNullElse(refusal(subject, request, isNew, isDraining), ADMITTED);
    }

    /** Decides a request of a lease. */
    public Verdict ofLease(AccessSubject subject, AcquireRequest request, LeaseTerms terms) {
        Verdict verdict = invalid(request, terms);
        if (verdict == null) {
            boolean isNew = !engine.query(table -> table.knowsLease(terms.key, terms.number));
            verdict = refusal(subject, request, isNew, engine.isRefusedWhileDraining(terms.key, terms.number));
        }
        return verdict != null
                ? verdict
                : new Verdict.Admitted(
                        new LockTimes(terms.waitMillis * 1_000, terms.holdMillis * 1_000, terms.keepMillis * 1_000));
    }

    /** Decides whether a client may open a lease, or renew it in that way. Returns null if it may. */
    public @Nullable Verdict ofOpening(AccessSubject subject, LeaseKey lease) {
        if (subject.hasRemovedToken() && !engine.query(table -> table.knowsLease(lease, 0))) {
            return new Verdict.TokenRemoved();
        }
        return engine.isRefusedWhileDraining(lease, 0) ? new Verdict.Draining() : null;
    }

    /** Decides a message about a scheduled job. Returns null if it may be submitted. */
    public @Nullable Verdict ofJob(AccessSubject subject, JobMessage message) {
        if (message.step().isReport()) {
            // A report concerns only the caller's own attempt, and a holder must always be able to finish.
            return null;
        }
        // The record may have a twin of the caller's name, for which other rules apply.
        List<ResourceName> names = new ArrayList<>(List.of(message.job()));
        engine.query(table -> table.jobs().recordsOf(message.job())).forEach(job -> names.add(job.name()));
        for (ResourceName name : names) {
            AcquireRequest lock = new AcquireRequest(name, LockMode.EX, 0, false, true, 0);
            if (!access.allowsLock(subject, lock)) {
                return denial(subject, lock);
            }
        }
        return null;
    }

    private static Verdict denial(AccessSubject subject, AcquireRequest lock) {
        return subject.hasRemovedToken() ? new Verdict.TokenRemoved() : new Verdict.Denied(lock);
    }

    private @Nullable Verdict refusal(
            AccessSubject subject, AcquireRequest request, boolean isNew, boolean isDraining) {
        for (AcquireRequest lock : request.locks()) {
            if (isNew && !access.allowsLock(subject, lock)) {
                return denial(subject, lock);
            }
        }
        return isNew && isDraining ? new Verdict.Draining() : null;
    }

    private @Nullable Verdict invalid(AcquireRequest request, LeaseTerms terms) {
        for (AcquireRequest lock : request.locks()) {
            String instead = LeaseBounds.allowedKeep(terms.keepMillis, terms.holdMillis, lock.resource());
            if (lock.mayWait() && !lock.mayCreate()) {
                return new Verdict.Invalid(
                        "wait", 1, "0 with create=0: a lease cannot wait for another client to create a resource");
            } else if (instead != null) {
                return new Verdict.Invalid("keep", terms.keepMillis, instead);
            }
        }
        Verdict verdict = invalid("limit", terms.waitMillis);
        verdict = verdict == null ? invalid("hold", terms.holdMillis) : verdict;
        return verdict == null ? invalid("keep", terms.keepMillis) : verdict;
    }

    private @Nullable Verdict invalid(String parameter, long millis) {
        long max = bounds.maxHold().toMillis();
        return millis >= 0 && millis <= max
                ? null
                : new Verdict.Invalid(
                        parameter, millis, "0 to " + max + " ms (flom.lease.max-hold is " + TimeWithUnit.of(max) + ")");
    }
}
