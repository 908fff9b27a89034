package io.flomd.client.connection;

import io.flomd.client.FlomException;
import io.flomd.wire.FlomMessage;
import java.util.List;

/** What a {@link ConnectionSession} asks its driver to do after an event. */
sealed interface ConnectionEffect {
    /** The request has recorded this answer, of which its caller must be told. */
    record Answered(ConnectionRequest request, FlomMessage.LockAnswer answer) implements ConnectionEffect {}

    /** A compound request has lost one of its locks. */
    record PartLost(ConnectionRequest request, FlomMessage.Ping notice) implements ConnectionEffect {}

    /** The driver closes the socket, fails these requests, and looks for a server that resumes the session. */
    record Suspended(List<ConnectionRequest> open) implements ConnectionEffect {}

    /** The driver takes the carrier's socket over, and sends these messages before any other. */
    record Resumed(List<FlomMessage> messages) implements ConnectionEffect {}

    /** The driver makes another attempt to resume the session. */
    record NotResumed(FlomException why) implements ConnectionEffect {}

    /**
     * The driver fails these requests, and tells the holders that their locks are lost.
     *
     * @param isByServer whether the server has closed the connection
     * @param isForSilence whether the socket must end with a reset. An orderly close would wait behind the
     *     unacknowledged heartbeat, whose retransmissions keep the session alive
     */
    record Ended(ConnectionEnd end, List<ConnectionRequest> open, boolean isByServer, boolean isForSilence)
            implements ConnectionEffect {}
}
