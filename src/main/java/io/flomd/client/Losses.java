package io.flomd.client;

import io.flomd.resource.ResourceName;
import io.flomd.text.EscapedText;
import io.flomd.wire.LeaseReplyAttributes;
import org.jspecify.annotations.Nullable;

/** Describes the losses of locks that a server reports. */
final class Losses {
    private Losses() {}

    /**
     * @param state kind and reason of the loss
     * @param name bytes of the lost lock's name, each as one character; null if the server does not say
     */
    static LockLoss of(LockRequest request, String server, LeaseReplyAttributes state, @Nullable String name) {
        String reason = state.reason() == null ? null : EscapedText.plain(state.reason());
        String why = reason == null ? "" : ": " + reason;
        String detail = switch (state.state()) {
            case LeaseReplyAttributes.REVOKED -> "an operator took it at server " + server + why;
            case LeaseReplyAttributes.PARENT_ENDED ->
                reason == null ? "the lock under which it runs has ended" : reason;
            default -> "server " + server + " no longer has it (" + state.state() + ")" + why;
        };
        ResourceName part = name == null || request.parts().size() == 1 ? null : ResourceName.ofBytesAsText(name);
        return new LockLoss(LockLoss.Kind.CLOSED_BY_SERVER, part == null ? detail : ofPart(part, detail));
    }

    static String ofPart(ResourceName part, String detail) {
        return "with resource '" + part + "': " + detail;
    }

    /** Describes the end of a connection that the server closes because an operator took a lock or the session. */
    static String ofConnection(String server, LeaseReplyAttributes state, @Nullable String name) {
        ResourceName lock = name == null ? null : ResourceName.ofBytesAsText(name);
        return "server " + server + " closed the connection, because an operator took "
                + (lock == null ? "its locks" : "'" + lock + "'")
                + (state.reason() == null ? "" : ": " + EscapedText.plain(state.reason()));
    }
}
