package io.flomd.observability;

import static io.micrometer.core.instrument.Meter.Type.COUNTER;
import static io.micrometer.core.instrument.Meter.Type.GAUGE;
import static io.micrometer.core.instrument.Meter.Type.TIMER;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.docs.MeterDocumentation;
import org.jspecify.annotations.Nullable;

/** All meters of the server. Names, units and tags must stay stable, because dashboards and alerts depend on them. */
public enum LockMeters implements MeterDocumentation {
    REQUESTS(
            "flom.requests",
            COUNTER,
            "Lock requests by their first answer: granted, enqueued, awaits-creation, or the reason of a refusal",
            Tag.TYPE,
            Tag.MODE,
            Tag.OUTCOME),
    HOLDERS("flom.holders", GAUGE, "Locks held now", Tag.TYPE, Tag.MODE),
    WAITERS(
            "flom.waiters",
            GAUGE,
            "Requests that wait now, in line or for a resource to be created",
            Tag.TYPE,
            Tag.MODE),
    OLDEST_WAITER("flom.waiters.oldest", GAUGE, "seconds", "Age of the request that waits longest; 0 if none waits"),
    OLDEST_HOLDER(
            "flom.holders.oldest",
            GAUGE,
            "seconds",
            "Age of the lock that is held longest, looked up now and then; 0 if none is held"),
    LONGEST_QUEUE(
            "flom.waiters.longest.line",
            GAUGE,
            "Requests that wait for the resource with the longest line, looked up now and then"),
    RESOURCE_HOLDERS(
            "flom.resource.holders",
            GAUGE,
            "Locks held now of a resource that flom.metrics.resources names; only there if it names any",
            Tag.RESOURCE),
    RESOURCE_WAITERS(
            "flom.resource.waiters",
            GAUGE,
            "Requests that wait now for a resource that flom.metrics.resources names; only there if it names any",
            Tag.RESOURCE),
    WAITS_ENDED(
            "flom.waits.ended",
            COUNTER,
            "Waits that ended without a grant: abandoned by the client, or refused late",
            Tag.TYPE,
            Tag.OUTCOME),
    WAIT("flom.wait", TIMER, "Time from request to grant, of requests that had to wait", Tag.TYPE),
    HOLD("flom.hold", TIMER, "Time from grant to release", Tag.TYPE),
    HOLDS_LOST(
            "flom.holds.lost",
            COUNTER,
            "Locks that ended before their holder released them, because its connection ended, its time was over or an operator took them",
            Tag.TYPE),
    DEADLOCKS(
            "flom.deadlocks",
            COUNTER,
            "Deadlocks: ended by refusing their latest request, or reported, which are for operators to end; too-many-steps counts requests for which "
                    + "it was given up to find out",
            Tag.OUTCOME),
    LEASES("flom.leases", GAUGE, "Leases that live now: clients that hold locks without a connection"),
    LEASES_ENDED(
            "flom.leases.ended",
            COUNTER,
            "Leases that ended: closed by their client, revoked by an operator, retired by a server that ends, expired because nobody renewed "
                    + "them, or vanished: expired with locks",
            Tag.REASON),
    RESOURCES("flom.resources", GAUGE, "Resources that exist now", Tag.TYPE),
    CONNECTIONS("flom.connections", GAUGE, "Connections open now", Tag.TRANSPORT),
    CONNECTIONS_ACCEPTED("flom.connections.accepted", COUNTER, "Connections accepted", Tag.TRANSPORT),
    CONNECTIONS_REJECTED("flom.connections.rejected", COUNTER, "New connections that were closed at once", Tag.REASON),
    CONNECTIONS_LOST(
            "flom.connections.lost",
            COUNTER,
            "Connections that their clients did not close: the client had vanished or was not-reading for the keepalive detection time, its "
                    + "side sent a reset, an operator revoked the session, the cluster lost the node (node-lost), or the server failed and "
                    + "logged why",
            Tag.REASON),
    /** Kept for dashboards and alerts of the first release. */
    CONNECTIONS_VANISHED(
            "flom.connections.vanished",
            COUNTER,
            "The same as flom_connections_lost_total with the reason vanished; new dashboards use that"),
    PROTOCOL_ERRORS(
            "flom.protocol.errors",
            COUNTER,
            "Connections ended because the client sent something wrong, or nothing in time",
            Tag.REASON),
    SHUTDOWN_MESSAGES("flom.shutdown.messages", COUNTER, "Remote shutdown messages: honoured or ignored", Tag.OUTCOME),
    ACCESS_REFUSED(
            "flom.access.refused",
            COUNTER,
            "Refused requests by the index of the rule in flom.access.rules, or by shutdown-from",
            Tag.RULE),
    ACCESS_DRY_RUN(
            "flom.access.dryrun",
            COUNTER,
            "Requests that a rule would refuse, by its index in flom.access.rules; only in a dry run",
            Tag.RULE),
    DISCOVERY_REQUESTS(
            "flom.discovery.requests", COUNTER, "Discovery datagrams by what the server did with them", Tag.OUTCOME),
    HTTP_REFUSED(
            "flom.http.refused",
            COUNTER,
            "HTTP requests refused because their Host is unknown, a page of another site sent them, or their token is wrong or does not allow them",
            Tag.REASON),
    OPERATOR_CHANGES(
            "flom.operator.changes",
            COUNTER,
            "Locks and sessions that operators ended, servers that they drained, and changes of the cluster",
            Tag.WHAT),
    CONSOLE_LIMITS(
            "flom.console.limits",
            COUNTER,
            "How often a limit made the console discard timeline data (timeline-spans, timeline-spans-per-name, timeline-open-requests) "
                    + "or omit the preview of a revocation (release-preview); locks are not affected",
            Tag.LIMIT),
    EVENT_STREAMS("flom.event.streams", GAUGE, "Streams of events open now"),
    EVENT_STREAMS_LOST(
            "flom.event.streams.lost", COUNTER, "Streams of events that ended because their reader was too slow"),
    DRAINING(
            "flom.draining",
            GAUGE,
            "seconds",
            "How long the server has waited for the last holders before it ends; 0 while it serves"),
    LIMITS("flom.limits", COUNTER, "How often a configured limit refused something", Tag.LIMIT),
    LIMITS_ALLOWED(
            "flom.limits.allowed", GAUGE, "What a limit allows, as configured or computed from the heap", Tag.LIMIT),
    TABLE_BYTES(
            "flom.table.bytes",
            GAUGE,
            "Computed size of all resources, holders and waiters, of flom.locking.max-table-bytes"),
    ANSWERS_PENDING(
            "flom.answers.pending",
            GAUGE,
            "bytes",
            "Bytes of answers that clients have not read, of flom.server.max-pending-answer-bytes-total"),
    TLS_EXPIRY(
            "flom.tls.certificate.expiry",
            GAUGE,
            "seconds",
            "When the certificate of the lock listener ends, in seconds since 1970; only with TLS"),
    TLS_RELOADS(
            "flom.tls.reloads",
            COUNTER,
            "Changed certificates of the lock listener: replaced, or failed and not used; only with TLS",
            Tag.OUTCOME),
    CLUSTER_READY(
            "flom.cluster.ready",
            GAUGE,
            "1 while this node takes clients; the meters of the cluster exist only in a cluster"),
    CLUSTER_ROLE(
            "flom.cluster.role",
            GAUGE,
            "1 for the present role of this node: leader, follower, candidate or listener",
            Tag.ROLE),
    CLUSTER_LEADER_KNOWN("flom.cluster.leader.known", GAUGE, "1 while this node knows the leader"),
    CLUSTER_TERM("flom.cluster.term", GAUGE, "Number of the last election that this node knows"),
    CLUSTER_LEADER_CHANGES(
            "flom.cluster.leader.changes",
            COUNTER,
            "How often a leader was elected, including the first after the start"),
    CLUSTER_COMMITTED(
            "flom.cluster.committed",
            GAUGE,
            "Number of the last log entry that is on the disks of a majority, as far as this node knows"),
    CLUSTER_APPLIED(
            "flom.cluster.applied", GAUGE, "Number of the last log entry that this node has applied to its table"),
    CLUSTER_PROPOSALS(
            "flom.cluster.proposals", TIMER, "Duration of the log entries that this node proposed as the leader"),
    CLUSTER_PROPOSALS_FAILED(
            "flom.cluster.proposals.failed",
            COUNTER,
            "Proposed log entries that were not taken, or whose fate is unknown; the node proposes their content again"),
    CLUSTER_PROPOSED_BYTES(
            "flom.cluster.proposed.bytes",
            COUNTER,
            "Bytes of the log entries that this node proposed; divided by their number, the size of a batch"),
    CLUSTER_QUEUE("flom.cluster.queue", GAUGE, "Commands of this node's clients that the cluster has not decided yet"),
    CLUSTER_LEASE(
            "flom.cluster.lease.left",
            GAUGE,
            "seconds",
            "How long this node keeps its clients if it hears nothing more from the cluster"),
    CLUSTER_OPEN_NODES("flom.cluster.nodes.open", GAUGE, "Nodes that may have clients now, as this node's table says"),
    CLUSTER_LEVEL(
            "flom.cluster.level", GAUGE, "Level of the lock table, which nodes of different releases have in common"),
    CLUSTER_TABLES(
            "flom.cluster.tables",
            GAUGE,
            "Different lock tables that the last comparison found among the nodes: 1 if all are equal, 0 before the first comparison"),
    CLUSTER_MEMBERS("flom.cluster.members", GAUGE, "Nodes that belong to the cluster"),
    CLUSTER_MEMBERS_DIFFER(
            "flom.cluster.members.differ",
            GAUGE,
            "1 while flom.cluster.members of this node differs from the members of the cluster"),
    CLUSTER_CLOCK_DIFFERENCE(
            "flom.cluster.clock.difference",
            GAUGE,
            "seconds",
            "How far the time of this node is ahead of the median of the members; the node does not lead beyond flom.cluster.max-clock-difference"),
    CLUSTER_LOG_BYTES("flom.cluster.log", GAUGE, "bytes", "Size of log and snapshots on the disk of this node"),
    CLUSTER_FREE_BYTES("flom.cluster.disk.free", GAUGE, "bytes", "Free space on the disk of the log"),
    CLUSTER_SNAPSHOT_BYTES("flom.cluster.snapshot", GAUGE, "bytes", "Size of this node's last snapshot; 0 for none"),
    CLUSTER_SNAPSHOT_TIME(
            "flom.cluster.snapshot.time",
            GAUGE,
            "seconds",
            "When this node's last snapshot was made, in seconds since 1970; 0 for none"),
    CLUSTER_TLS_EXPIRY(
            "flom.cluster.tls.certificate.expiry",
            GAUGE,
            "seconds",
            "When the certificate for other nodes ends, in seconds since 1970; only with flom.cluster.bundle"),
    CLUSTER_TLS_RELOADS(
            "flom.cluster.tls.reloads",
            COUNTER,
            "Changed certificates for other nodes: replaced, or failed and not used; only with flom.cluster.bundle",
            Tag.OUTCOME),
    METERS_FAILED("flom.meters.failed", COUNTER, "Meters that failed and are not updated any more; the log says which"),
    CLOCK_DIFFERENCE(
            "flom.clock.difference",
            GAUGE,
            "seconds",
            "How far the clock of the host is ahead of the server's time, which approaches it"),
    BUILD_INFO("flom.build.info", GAUGE, "Always 1; the labels say what is running", Tag.VERSION, Tag.JAVA);

    public enum Tag implements KeyName {
        /** The resource type, as returned by {@link io.flomd.resource.ResourceType#word()}. */
        TYPE,
        /** NL, CR, CW, PR, PW or EX; EX for resources without modes. */
        MODE,
        /** The result, from a small fixed set of values. */
        OUTCOME,
        /** The reason, from a small fixed set of values. */
        REASON,
        /** {@code tcp} or {@code unix}. */
        TRANSPORT,
        /** Name of the limit. For a configurable limit, it is the last part of the configuration key. */
        LIMIT,
        RESOURCE,
        /** What an operator changed: {@code lock}, {@code session}, {@code server} or {@code cluster}. */
        WHAT,
        /** Index of an access rule, or the name of the setting from which the rule was derived. */
        RULE,
        ROLE,
        VERSION,
        JAVA;

        @Override
        public String asString() {
            return MeterNames.of(this);
        }
    }

    private final String meterName;
    private final Meter.Type type;
    private final @Nullable String unit;
    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // never written after construction
    private final Tag[] tags;

    LockMeters(String meterName, Meter.Type type, String description, Tag... tags) {
        this(meterName, type, null, description, tags);
    }

    LockMeters(String meterName, Meter.Type type, @Nullable String unit, String description, Tag... tags) {
        this.meterName = meterName;
        this.type = type;
        this.unit = unit;
        this.description = description;
        this.tags = tags;
    }

    @Override
    public String getName() {
        return meterName;
    }

    @Override
    public Meter.Type getType() {
        return type;
    }

    @Override
    public @Nullable String getBaseUnit() {
        return unit;
    }

    @Override
    public KeyName[] getKeyNames() {
        return tags.clone();
    }

    public String description() {
        return description;
    }

    /**
     * Returns the tag names interleaved with these values, as Micrometer expects them. There must be one value for each
     * tag.
     */
    String[] tagged(String... values) {
        if (values.length != tags.length) {
            throw new IllegalArgumentException(
                    meterName + " has " + tags.length + " tags, not " + values.length + " values");
        }
        String[] pairs = new String[tags.length * 2];
        for (int i = 0; i < tags.length; i++) {
            pairs[2 * i] = tags[i].asString();
            pairs[2 * i + 1] = values[i];
        }
        return pairs;
    }
}
