package io.flomd.server.protocol;

import io.flomd.engine.LeaseBounds;
import io.flomd.engine.LeaseSecret;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Compound;
import io.flomd.table.model.Parent;
import io.flomd.table.model.RequestPart;
import io.flomd.wire.CompoundAttributes;
import io.flomd.wire.FlomMessage.LockRequest;
import io.flomd.wire.LeaseRequestAttributes;
import io.flomd.wire.OptionAttributes;
import org.jspecify.annotations.Nullable;

/**
 * Validates lock and lease messages, and converts valid ones to requests for the lock table. The {@code check} methods
 * return an error message that includes the invalid value, or null if the value is valid.
 */
record RequestValidator(LeaseBounds bounds) {
    /** @param name resource to lock; null if the name is invalid */
    @Nullable
    String checkLease(LeaseRequestAttributes attributes, @Nullable ResourceName name) {
        String secret = attributes.secret();
        Long ttl = attributes.ttlMillis();
        if (secret != null && !LeaseSecret.isValid(secret)) {
            return "the lease secret has " + secret.length() + " characters; expected " + LeaseSecret.ALLOWED;
        } else if (attributes.request() == 0 && name != null) {
            return "a lock request with a lease requires a request number of 1 or more";
        }
        long min = bounds.minTtl().toMillis();
        long max = bounds.maxTtl().toMillis();
        return ttl == null || ttl == 0 || (ttl >= min && ttl <= max)
                ? null
                : error("ttl", ttl, "0, or " + min + " to " + max + " ms (flom.lease.min-ttl, max-ttl)");
    }

    static @Nullable String checkNumber(long request) {
        return request > 0 ? null : error("request", request, "1 to " + Long.MAX_VALUE);
    }

    static String error(String attribute, long value, String allowed) {
        return attribute
                + (value == LeaseRequestAttributes.NO_NUMBER ? " is not a number" : "=" + value + " is not allowed")
                + "; expected " + allowed;
    }

    /** Checks the attributes that every lock request has, with or without a lease. */
    static @Nullable String checkLock(LockRequest request, ResourceName name) {
        if (name.type().hasModes() && !LockMode.isCode(request.mode())) {
            return error("mode", request.mode(), "0 to 5");
        } else if (request.quantity() < 0) {
            return error("quantity", request.quantity(), "0 or more");
        }
        OptionAttributes options = request.options();
        if (options == null) {
            return null;
        } else if (options.priority() < 0 || options.priority() > AcquireOptions.MAX_PRIORITY) {
            return error("priority", options.priority(), "0 to " + AcquireOptions.MAX_PRIORITY);
        } else if (options.element() != null && name.type() != ResourceType.SET) {
            return "element applies only to sets, such as a.b.c";
        }
        if (options.waitedMillis() < 0 || options.waitedMillis() > Integer.MAX_VALUE) {
            return error("waited", options.waitedMillis(), "0 to " + Integer.MAX_VALUE + " ms");
        }
        String groupError = checkLabel("group", options.group());
        String labelError = groupError == null ? checkLabel("element", options.element()) : groupError;
        return labelError == null && options.compound() != null ? checkCompound(options.compound()) : labelError;
    }

    private static @Nullable String checkCompound(CompoundAttributes attributes) {
        try {
            read(attributes);
            return null;
        } catch (IllegalArgumentException e) {
            return LeaseAnswers.truncate(e.getMessage());
        }
    }

    /** @throws IllegalArgumentException if a value is not allowed */
    private static Compound read(CompoundAttributes attributes) {
        return new Compound(
                attributes.parts().stream().map(RequestValidator::read).toList(),
                attributes.beside(),
                attributes.downgrades());
    }

    private static RequestPart read(CompoundAttributes.Part part) {
        ResourceName name = ResourceName.ofBytesAsText(part.name());
        String under = part.under();
        boolean isOptional = under != null && under.startsWith("?");
        Parent parent = under == null ? null : LeaseSecret.parentOf(under.substring(isOptional ? 1 : 0), isOptional);
        if (name == null) {
            throw new IllegalArgumentException("one of the resource names is invalid");
        } else if (part.element() != null && name.type() != ResourceType.SET) {
            throw new IllegalArgumentException("element applies only to sets, such as a.b.c");
        } else if (under != null && parent == null) {
            throw new IllegalArgumentException("under is neither a fencing token nor a lease secret");
        }
        return new RequestPart(
                name,
                LockMode.ofCode(part.mode()),
                part.quantity(),
                part.element(),
                part.mayCreate(),
                part.lifespanMillis(),
                parent);
    }

    private static @Nullable String checkLabel(String attribute, @Nullable String label) {
        return label == null || (!label.isEmpty() && label.length() <= AcquireOptions.MAX_LABEL_LENGTH)
                ? null
                : attribute + " has " + label.length() + " characters; expected 1 to "
                        + AcquireOptions.MAX_LABEL_LENGTH;
    }

    /** Converts a valid message to a request for the lock table. */
    static AcquireRequest read(LockRequest request, ResourceName name) {
        ResourceType type = name.type();
        OptionAttributes options = request.options();
        AcquireRequest plain = new AcquireRequest(
                name,
                type.hasModes() ? LockMode.ofCode(request.mode()) : LockMode.EX,
                // If a request for a set has no options, ignore its quantity, because FLoM's clients always get exactly
                // one element of a set.
                type == ResourceType.SET && options == null ? 0 : request.quantity(),
                request.mayWait(),
                request.mayCreate(),
                request.lifespanMillis(),
                request.task(),
                options == null
                        ? AcquireOptions.NONE
                        : new AcquireOptions(
                                (int) options.priority(),
                                options.group(),
                                options.element(),
                                options.reason(),
                                false,
                                (int) options.waitedMillis()));
        CompoundAttributes compound = options == null ? null : options.compound();
        return compound == null
                ? plain
                : AcquireRequest.of(read(compound), plain.mayWait(), plain.task(), plain.options());
    }
}
