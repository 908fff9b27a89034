package io.flomd.admission;

import io.flomd.access.AccessControl;
import io.flomd.access.AccessSubject;
import io.flomd.engine.LockEngine;
import io.flomd.engine.OtherPool;
import io.flomd.resource.ResourceName;
import io.flomd.resource.TwinNames;
import io.flomd.table.model.LeasedLock;
import io.flomd.table.model.SessionId;
import io.flomd.text.BoundedText;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the reasons why a granted lock may protect less than its client believes. */
public record GrantWarnings(LockEngine engine, AccessControl access, AccessSubject subject) {
    private static final Logger LOG = LoggerFactory.getLogger(GrantWarnings.class);
    private static final int MAX_NAME_LENGTH = 100;

    /** Returns the first warning about the locks of a request, or null. */
    public @Nullable String of(SessionId session, long request, List<LeasedLock> locks) {
        if (engine.query(table -> table.namesEndedLease(session, request))) {
            return "the reservation has ended, so this is an ordinary lock; other clients may have held it since";
        }
        for (LeasedLock lock : locks) {
            String warning = of(session, lock.name());
            if (warning != null) {
                return warning;
            }
        }
        return null;
    }

    /** Returns a warning if another session uses a name that is easily mistaken for this one, and otherwise null. */
    public @Nullable String of(SessionId session, ResourceName granted) {
        List<ResourceName> twins = TwinNames.of(granted);
        ResourceName twin = twins.isEmpty() ? null : engine.query(table -> table.firstHeld(twins, session));
        if (twin == null || !access.maySee(subject, twin)) {
            return OtherPool.warning(granted, engine, other -> access.maySee(subject, other));
        }
        LOG.warn("'{}' and '{}' are both in use, and are separate locks", granted, twin);
        return "'" + BoundedText.of(twin.text(), MAX_NAME_LENGTH)
                + "' is also in use and is a separate lock: spell the name the same way in all clients";
    }
}
