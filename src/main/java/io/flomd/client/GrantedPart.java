package io.flomd.client;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.wire.CompoundAnswer;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.ReturnCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The fencing token and the element that the server granted for one lock of a request. */
record GrantedPart(@Nullable Long token, @Nullable String element) {
    /**
     * Splits the server's grant into one entry for each lock of the request.
     *
     * @throws FlomException if the grant has a different number of locks than the request
     */
    static List<GrantedPart> allOf(LockRequest request, FlomMessage.LockAnswer grant, boolean hasTokens) {
        if (!request.isCompound()) {
            return List.of(new GrantedPart(grant.token(), grant.element()));
        }
        CompoundAnswer compound = grant.compound();
        if (compound == null || compound.locks().size() != request.parts().size()) {
            throw new FlomException(
                    ReturnCode.PROTOCOL_ERROR,
                    "resource '" + request.resource() + "': the granted locks do not match the request");
        }
        return compound.locks().stream()
                .map(lock -> new GrantedPart(hasTokens ? (Long) lock.token() : null, lock.element()))
                .toList();
    }

    /** Returns the granted elements: one or more for a set, one for a sequence or timestamp, and otherwise none. */
    List<String> elementsOf(ResourceName resource) {
        if (element == null) {
            return List.of();
        }
        return resource.type() == ResourceType.SET ? List.of(element.split(" ")) : List.of(element);
    }
}
