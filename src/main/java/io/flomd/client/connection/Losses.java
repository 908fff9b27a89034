package io.flomd.client.connection;

import io.flomd.client.LockLoss;
import io.flomd.client.LockRequest;
import io.flomd.resource.ResourceName;
import io.flomd.text.EscapedText;
import io.flomd.wire.LeaseReplyAttributes;
import org.jspecify.annotations.Nullable;

/** Turns a server's notices of lost locks into descriptions for people. */
public final class Losses {
    private static final String HOLD_TIME = "its hold time of ";

    private Losses() {}

    public static LockLoss endOfHoldTime(LockRequest request) {
        return new LockLoss(LockLoss.Kind.CLOSED_BY_SERVER, HOLD_TIME + request.holdMillis() + " ms has expired");
    }

    public static boolean isEndOfHoldTime(LockLoss loss) {
        return loss.detail().startsWith(HOLD_TIME);
    }

    /**
     * Describes the loss of a lock of this request.
     *
     * @param state the kind of loss and its reason, as the server reported them
     * @param name the name of the lost lock as sent on the wire, or null if the server did not name it
     */
    public static LockLoss of(LockRequest request, String server, LeaseReplyAttributes state, @Nullable String name) {
        String reason = state.reason() == null ? null : EscapedText.plain(state.reason());
        String why = reason == null ? "" : ": " + reason;
        String detail = switch (state.state()) {
            case LeaseReplyAttributes.REVOKED -> "an operator revoked it at server " + server + why;
            case LeaseReplyAttributes.PARENT_ENDED -> reason == null ? "its parent lock is no longer held" : reason;
            default -> "server " + server + " no longer has it (" + state.state() + ")" + why;
        };
        ResourceName part = name == null || request.parts().size() == 1 ? null : ResourceName.ofBytesAsText(name);
        return new LockLoss(LockLoss.Kind.CLOSED_BY_SERVER, part == null ? detail : ofPart(part, detail));
    }

    public static String ofPart(ResourceName part, String detail) {
        return "caused by resource '" + part + "': " + detail;
    }

    /**
     * Describes a connection that the server closes because an operator revoked one of its locks or its whole session.
     */
    static String ofConnection(String server, LeaseReplyAttributes state, @Nullable String name) {
        ResourceName lock = name == null ? null : ResourceName.ofBytesAsText(name);
        return "server " + server + " closed the connection because an operator revoked "
                + (lock == null ? "its locks" : "'" + lock + "'")
                + (state.reason() == null ? "" : ": " + EscapedText.plain(state.reason()));
    }
}
