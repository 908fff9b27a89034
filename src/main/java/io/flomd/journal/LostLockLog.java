package io.flomd.journal;

import io.flomd.engine.ClientLog;
import io.flomd.engine.HoldEnd;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Logs lost locks, with one line for the locks that a client loses together. Not thread-safe. */
final class LostLockLog {
    private static final Logger LOG = LoggerFactory.getLogger(LostLockLog.class);

    private @Nullable Loss first;
    private int more;

    private record Loss(LockEffect effect, @Nullable SessionInfo client, HoldEnd end) {}

    /** @param client null if it is no longer known */
    void add(LockEffect effect, @Nullable SessionInfo client, HoldEnd end) {
        if (first != null && first.end == end && Objects.equals(first.effect.session(), effect.session())) {
            more++;
        } else {
            flush();
            first = new Loss(effect, client, end);
        }
    }

    /** Writes the pending line. Must be called after each command. */
    void flush() {
        if (first != null) {
            SessionInfo client = first.client;
            SessionId session = first.effect.session();
            String resource = Objects.requireNonNull(first.effect.resource()).text();
            LoggingEventBuilder line = client == null
                    ? LOG.atWarn().addKeyValue("session", String.valueOf(session))
                    : ClientLog.about(LOG.atWarn(), client, session);
            // The address starts the first argument, because the rate of warnings is limited for each client.
            line.addKeyValue("resource", resource)
                    .log(
                            "{} lost its lock on {}{}: {}",
                            client == null ? "session " + session : ClientLog.name(client),
                            resource,
                            more == 0 ? "" : " and " + more + " more",
                            first.end.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        }
        first = null;
        more = 0;
    }
}
