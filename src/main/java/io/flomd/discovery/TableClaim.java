package io.flomd.discovery;

import io.flomd.client.Discovery.Answer;
import io.flomd.wire.TableIdentity;
import io.flomd.wire.TableIdentity.Kind;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's claim to be the only lock table of its multicast group (ADR-26). A permanent server reports other
 * tables. A temporary one starts as a candidate, and gives way to any server that was there first or that is permanent.
 *
 * <p>Of several candidates, those with a higher id fall silent. A candidate serves only after it has heard itself and
 * nobody else for some rounds, so of two that would both serve, at least one has heard the other. One thread at a time
 * may call {@link #onSurvey}, and any thread may read.
 */
public final class TableClaim {
    /** The number of consecutive surveys in which a candidate must be alone. */
    static final int QUIET_ROUNDS = 4;

    static final int MAX_REPORTED = 8;

    private static final Logger LOG = LoggerFactory.getLogger(TableClaim.class);

    private enum Phase {
        CANDIDATE,
        DEFERRING,
        REDUNDANT,
        SERVING
    }

    private final Supplier<@Nullable TableIdentity> table;
    private final Supplier<@Nullable InetSocketAddress> listener;
    private final Consumer<String> giveWay;
    private volatile Phase phase;
    private volatile List<String> otherTables = List.of();
    private volatile long conflicts;
    private int quietRounds;

    /**
     * Creates the claim.
     *
     * @param table returns this server's lock table, or null while it has none
     * @param listener returns the address of the lock listener, even if it accepts no clients; null while it is not
     *     bound
     * @param giveWay drains a temporary server that has been serving, for the given reason; may be called repeatedly
     */
    public TableClaim(
            Supplier<@Nullable TableIdentity> table,
            Supplier<@Nullable InetSocketAddress> listener,
            Consumer<String> giveWay) {
        this.table = table;
        this.listener = listener;
        this.giveWay = giveWay;
        this.phase = isTemporary() ? Phase.CANDIDATE : Phase.SERVING;
    }

    boolean isTemporary() {
        TableIdentity own = table.get();
        return own != null && own.kind() == Kind.TEMPORARY;
    }

    /** Returns the identity for this server's queries and answers, or null while it has no table. */
    @Nullable
    TableIdentity identity() {
        TableIdentity own = table.get();
        return own == null || isServing() ? own : new TableIdentity(own.id(), Kind.CANDIDATE);
    }

    /** Returns the address with which to answer the query of a server, or null if that query gets no answer. */
    @Nullable
    InetSocketAddress listenerFor(TableIdentity asker) {
        TableIdentity own = identity();
        return own != null && (phase == Phase.CANDIDATE || (isServing() && TableIdentity.differ(own, asker)))
                ? listener.get()
                : null;
    }

    /** Whether clients may find this server. */
    boolean isServing() {
        return phase == Phase.SERVING;
    }

    boolean isUndecided() {
        return phase == Phase.CANDIDATE || phase == Phase.DEFERRING;
    }

    /** Returns the addresses of the servers that answered the last survey for another lock table. */
    List<String> otherTables() {
        return otherTables;
    }

    /** Returns how many of the other servers a client could not tell from this one by a service name. */
    public long conflicts() {
        return conflicts;
    }

    private static boolean isOtherService(TableIdentity own, @Nullable TableIdentity other) {
        return own.requiresName()
                && other != null
                && other.requiresName()
                && !Objects.requireNonNull(own.service()).equalsIgnoreCase(other.service());
    }

    /** Takes the answers to a query that was sent with this identity. */
    void onSurvey(TableIdentity own, List<Answer> answers) {
        List<Answer> others = answers.stream()
                .filter(answer -> TableIdentity.differ(own, answer.table()))
                .toList();
        List<Answer> servers =
                others.stream().filter(answer -> !answer.is(Kind.CANDIDATE)).toList();
        if (isServing()) {
            conflicts = servers.stream()
                    .filter(answer -> !isOtherService(own, answer.table()))
                    .map(Answer::server)
                    .distinct()
                    .limit(MAX_REPORTED)
                    .count();
            report(servers.stream()
                    .map(Answer::server)
                    .distinct()
                    .sorted()
                    .limit(MAX_REPORTED)
                    .toList());
            if (isTemporary()
                    && servers.stream().anyMatch(other -> !other.is(Kind.TEMPORARY) || precedes(other, own))) {
                giveWay.accept("it is temporary, and another server answers in its multicast group");
            }
        } else if (!servers.isEmpty()) {
            phase = Phase.REDUNDANT;
        } else {
            quietRounds = others.isEmpty() && !answers.isEmpty() ? quietRounds + 1 : 0;
            Phase waiting = others.stream().anyMatch(other -> precedes(other, own)) ? Phase.DEFERRING : Phase.CANDIDATE;
            phase = quietRounds >= QUIET_ROUNDS ? Phase.SERVING : waiting;
        }
    }

    private static boolean precedes(Answer other, TableIdentity own) {
        return Objects.requireNonNull(other.table()).id().compareTo(own.id()) < 0;
    }

    private void report(List<String> now) {
        if (!otherTables.containsAll(now)) {
            LOG.warn(
                    "another lock table answers in this server's multicast group: {}. Stop one of the servers, or give each its own flom.daemon.multicast-address",
                    String.join(", ", now));
        } else if (now.isEmpty() && !otherTables.isEmpty()) {
            LOG.info("no other lock table answers in this server's multicast group any more");
        }
        otherTables = now;
    }
}
