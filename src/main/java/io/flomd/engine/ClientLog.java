package io.flomd.engine;

import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.spi.LoggingEventBuilder;

/** Helps to write log messages about a client, with the client's details in structured fields. */
public final class ClientLog {
    private ClientLog() {}

    /** Returns the client's address, with its process if that is known. */
    public static String name(SessionInfo info) {
        String process = info.process();
        return process == null ? info.peerAddress() : info.peerAddress() + " (" + process + ")";
    }

    /**
     * Adds the client's details to the log message as structured fields. The session is null if none was opened yet.
     */
    public static LoggingEventBuilder about(
            LoggingEventBuilder message, SessionInfo info, @Nullable SessionId session) {
        LoggingEventBuilder builder = message.addKeyValue("peer", info.peerAddress());
        if (info.principal() != null) {
            builder = builder.addKeyValue("principal", info.principal());
        }
        if (info.process() != null) {
            builder = builder.addKeyValue("process", info.process());
        }
        return session == null ? builder : builder.addKeyValue("session", session.toString());
    }
}
