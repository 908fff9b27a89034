package io.flomd.client.connection;

import io.flomd.client.Discovery.Answer;
import io.flomd.client.Discovery.Found;
import io.flomd.client.failover.Home;
import io.flomd.wire.TableIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Decides which discovery answers concern a client, and which of their servers it may use (ADR-26).
 *
 * @param serviceName the client's service name, or null
 * @param home the lock table of the session that looks for its server, or null if no session does
 */
public record AnswerFilter(
        @Nullable String serviceName, @Nullable Home home) {
    /** Lets all answers pass. */
    public static final AnswerFilter NONE = new AnswerFilter(null, null);

    /** Returns the answer with those of its addresses that concern the client, or null if it must be ignored. */
    @Nullable
    Answer apply(Answer answer) {
        TableIdentity table = answer.table();
        if (serviceName != null && (table == null || !serviceName.equalsIgnoreCase(table.service()))) {
            return null;
        } else if (home == null || home.isTable(table)) {
            return answer;
        }
        for (Found place : answer.places()) {
            if (home.isReplacedAt(place)) {
                return new Answer(place, null, table, answer.text(), answer.arrivedNanos());
            }
        }
        return null;
    }

    /**
     * Whether the client must not use the server of an answer that has passed. Such an answer still counts in a
     * conflict, because a client without a name cannot tell which of the servers is its own.
     */
    public boolean refuses(Answer answer) {
        TableIdentity table = answer.table();
        return serviceName == null && table != null && table.requiresName();
    }
}
