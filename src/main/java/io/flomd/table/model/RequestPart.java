package io.flomd.table.model;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One of the locks of a {@link Compound} request. See {@link AcquireRequest} for the components that are not described
 * here.
 *
 * @param element element of a set that the part needs; null for any
 * @param parent lock under which the part runs; null for none
 */
public record RequestPart(
        ResourceName resource,
        LockMode mode,
        int quantity,
        @Nullable String element,
        boolean mayCreate,
        int lifespanMillis,
        @Nullable Parent parent) {

    /** @throws IllegalArgumentException if the quantity is negative, or if the element is empty or too long */
    public RequestPart {
        if (quantity < 0) {
            throw new IllegalArgumentException("quantity " + quantity + " is negative");
        }
        AcquireOptions.checkLabel("element", element);
        mode = resource.type().hasModes() ? mode : LockMode.EX;
    }

    /** Returns the part that asks for the lock of a plain request. */
    public static RequestPart of(AcquireRequest request, @Nullable Parent parent) {
        return new RequestPart(
                request.resource(),
                request.mode(),
                request.quantity(),
                request.options().element(),
                request.mayCreate(),
                request.lifespanMillis(),
                parent);
    }

    public RequestPart withMode(LockMode other) {
        return new RequestPart(resource, other, quantity, element, mayCreate, lifespanMillis, parent);
    }

    /** Whether this part and the other one ask for the same lock, ignoring the mode. */
    public boolean isSameLock(RequestPart other) {
        return resource.equals(other.resource)
                && effectiveQuantity(resource, quantity) == effectiveQuantity(resource, other.quantity)
                && Objects.equals(element, other.element)
                && Objects.equals(parent, other.parent);
    }

    /**
     * Returns the number of units or set elements that the table counts; 0 for a single element and for types without a
     * quantity.
     */
    public static int effectiveQuantity(ResourceName name, int quantity) {
        return switch (name.type()) {
            case NUMERIC -> quantity;
            case SET -> quantity > 1 ? quantity : 0;
            case SIMPLE, HIERARCHICAL, SEQUENCE, TIMESTAMP -> 0;
        };
    }
}
