package io.flomd.testing;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import java.util.HashMap;
import java.util.Map;

/** Creates session commands with consecutive numbers, as an engine does. */
public final class SessionCommands {

    private final Map<SessionId, Long> numbers = new HashMap<>();

    /** Returns the command that opens the session. */
    public static LockCommand open(SessionId session, long nowMicros) {
        return new LockCommand.OpenSession(
                session, nowMicros, new SessionInfo("test", "client " + session.counter(), null, 0));
    }

    public LockCommand acquire(SessionId session, long nowMicros, AcquireRequest request) {
        return new LockCommand.Acquire(session, next(session), nowMicros, request);
    }

    public LockCommand release(SessionId session, long nowMicros, ResourceName resource, boolean rollback) {
        return new LockCommand.Release(session, next(session), nowMicros, resource, rollback);
    }

    public LockCommand close(SessionId session, long nowMicros) {
        return new LockCommand.CloseSession(session, next(session), nowMicros);
    }

    /** The number of the last command of that session; 0 if there was none. */
    public long last(SessionId session) {
        return numbers.getOrDefault(session, 0L);
    }

    private long next(SessionId session) {
        return numbers.merge(session, 1L, Long::sum);
    }
}
