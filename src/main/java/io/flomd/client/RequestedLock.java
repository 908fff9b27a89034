package io.flomd.client;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.wire.CompoundAttributes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One lock of a {@link LockRequest}, with the settings that can differ between its locks.
 *
 * @param under identifies the parent lock, as in {@link CompoundAttributes.Part#under}; null if there is none
 */
record RequestedLock(
        ResourceName resource,
        LockMode mode,
        int quantity,
        boolean mayCreate,
        int lifespanMillis,
        @Nullable String element,
        @Nullable String under) {
    RequestedLock {
        if (element != null
                && (resource.type() != ResourceType.SET
                        || !List.of(resource.body().split("\\.")).contains(element))) {
            throw new IllegalArgumentException("resource '" + resource + "' has no element '" + element
                    + "': the resource must be a set that contains the element, such as 'red.green.blue'");
        } else if (element != null && quantity != 1) {
            throw new IllegalArgumentException("quantity " + quantity + " is not allowed for element '" + element
                    + "' of set '" + resource + "'; it must be 1");
        }
    }

    RequestedLock withMode(LockMode other) {
        return new RequestedLock(resource, other, quantity, mayCreate, lifespanMillis, element, under);
    }

    RequestedLock under(@Nullable String parent) {
        return new RequestedLock(resource, mode, quantity, mayCreate, lifespanMillis, element, parent);
    }

    RequestedLock withQuantity(int other) {
        return new RequestedLock(resource, mode, other, mayCreate, lifespanMillis, element, under);
    }

    RequestedLock withoutCreation() {
        return new RequestedLock(resource, mode, quantity, false, lifespanMillis, element, under);
    }

    RequestedLock withLifespan(int millis) {
        return new RequestedLock(resource, mode, quantity, mayCreate, millis, element, under);
    }

    RequestedLock withElement(String other) {
        return new RequestedLock(resource, mode, quantity, mayCreate, lifespanMillis, other, under);
    }

    CompoundAttributes.Part onWire() {
        return new CompoundAttributes.Part(
                resource.bytesAsText(), mode.code(), quantity, mayCreate, lifespanMillis, element, under);
    }

    /** Describes a request for this one lock, omitting default values. */
    String describe(RequestTerms terms, RequestOptions options) {
        long waitMillis = terms.waitLimitMillis();
        return "request for resource '" + resource + "'" + (resource.type().hasModes() ? ", mode " + mode : "")
                + (quantity == 1 ? "" : ", quantity " + quantity)
                + (waitMillis == RequestTerms.FOREVER
                        ? ""
                        : waitMillis > 0 ? ", waiting " + waitMillis + " ms" : ", not waiting")
                + (mayCreate ? "" : ", not creating it")
                + (terms.holdMillis() == 0 ? "" : ", hold time " + terms.holdMillis() + " ms")
                + (terms.keepMillis() == 0 ? "" : ", keep time " + terms.keepMillis() + " ms")
                + (options.priority() == 0 ? "" : ", priority " + options.priority())
                + (options.group() == null ? "" : ", group '" + options.group() + "'")
                + (element == null ? "" : ", element '" + element + "'")
                + (options.reason() == null ? "" : ", reason '" + options.reason() + "'")
                + (under == null ? "" : ", under a held lock")
                + (options.beside().isEmpty() ? "" : ", beside tokens " + options.beside());
    }
}
