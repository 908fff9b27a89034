package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.Session.CreationWait;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.JobPause;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.SessionId;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes a table in segments, one by one, so that a full table needs little additional memory. Leaves out counts,
 * indexes and other data that can be computed.
 */
final class TableSnapshot implements Iterator<byte[]> {
    static final int VERSION = 4;
    /** Legacy version that is only read. It has no table level, and its sessions have fewer fields. */
    static final int VERSION_3 = 3;

    static final String TITLE = "flomd lock table";

    static final int RESOURCE = 1;
    static final int SESSION = 2;
    static final int ATTACHMENT = 3;
    static final int HOLDER = 4;
    static final int WAITER = 5;
    static final int CREATION_WAIT = 6;
    static final int END = 7;
    /** Legacy record that is only read: the principal of the preceding session. */
    static final int PRINCIPAL = 8;
    /** Record with the source address that created the preceding resource. */
    static final int CREATOR = 9;
    /** Legacy record that is only read: the limit of resources per source. */
    static final int RESOURCES_PER_SOURCE = 10;

    /** Record that marks the preceding session as belonging to a lost node. */
    static final int LOST = 11;

    /** Record with the monotonic time of the table. It is omitted if that time is 0. */
    static final int MONOTONIC_TIME = 12;
    /** Record with the lease of the preceding session. */
    static final int LEASE = 13;
    /** Record with the timeouts of the preceding claim. It is omitted if there are none. */
    static final int LEASE_REQUEST = 14;

    static final int ENDED_LEASE = 15;
    /**
     * Record with the task of the next holder, waiter or creation wait. If two of these records follow each other, the
     * first one holds {@link Claim#outermostWaiting} and the second one holds the task.
     */
    static final int TASK = 16;
    /**
     * Record with the options and effective priority of the next holder, waiter or creation wait. It is omitted if
     * there are none.
     */
    static final int OPTIONS = 17;
    /** Record with {@link Resource#priorityGrants} of the preceding resource. */
    static final int PRIORITY_GRANTS = 18;
    /** Record with the additional set elements of the preceding holder. */
    static final int ELEMENTS = 19;
    /**
     * Record with a compound request of the preceding session. The claims with the same request number are its parts.
     */
    static final int COMPOUND = 20;
    /** Record with the timeouts of the preceding compound request. It is omitted if there are none. */
    static final int COMPOUND_TIMES = 21;
    /** Record with the reason why a request of the preceding lease was refused or lost its lock. */
    static final int END_REASON = 22;

    static final int FAMILY = 23;
    /** The latest attachment of the preceding lease. From table level 5 on. */
    static final int LEASE_ATTACHMENT = 24;
    /** The promise to the preceding session. From table level 6 on. */
    static final int PROMISE = 25;

    /** Record with the history of a scheduled job. From table level 6 on. */
    static final int JOB = 27;

    /** Record with the run for which the preceding lease waits. From table level 6 on. */
    static final int JOB_WAITER = 28;
    /** The stop time of the preceding session. From table level 8 on. */
    static final int STOP_TIME = 29;
    /** The origin of the stopping lock of the preceding session. It precedes the lease. From table level 8 on. */
    static final int STOPPING = 30;
    /** A block of the remembered run IDs of the job that it names. From table level 8 on. */
    static final int RUN_IDS = 31;
    /** The pause of a job or path. From table level 8 on. */
    static final int JOB_PAUSE = 32;

    /** Target size of a segment in bytes. A segment ends after the record that brings it to this size or beyond. */
    private static final int SEGMENT_BYTES = 64 * 1024;

    private final LockTable table;
    private final Contents contents;
    private final long acceptedCommands;
    private final SnapshotWriter out = new SnapshotWriter();
    private final Iterator<Resource> resources;
    private final Iterator<Session> sessions;
    /** Attachments of the session that was written last. */
    private Iterator<Attachment> attachments = Collections.emptyIterator();

    /** Compound requests of the session that was written last. */
    private Iterator<CompoundRequest> compounds = Collections.emptyIterator();

    private final Iterator<Families.Family> families;
    private final Iterator<Resource> claims;
    private final Iterator<CreationWait> waits;
    private final Iterator<JobHistory> jobs;
    /** The job that was written last, while some of its run IDs are not. */
    private @Nullable ResourceName unfinishedJob;

    private int nextRunId;
    private final Iterator<JobPause> pauses;
    private final Iterator<Map.Entry<LeaseKey, Long>> endedLeases;
    private long number;
    private boolean ended;

    /**
     * The parts of a table that a snapshot includes.
     *
     * @param resources in order of creation
     * @param waits in order of arrival
     */
    record Contents(
            Collection<Resource> resources,
            Collection<Session> sessions,
            Function<Session, Collection<Attachment>> attachments,
            Collection<Families.Family> families,
            Collection<CreationWait> waits,
            Collection<JobHistory> jobs,
            Collection<JobPause> pauses,
            Map<LeaseKey, Long> endedLeases) {}

    TableSnapshot(LockTable table) {
        this(
                table,
                new Contents(
                        table.resources.all(),
                        table.sessions.all(),
                        session -> session.attachments().values(),
                        table.families.all(),
                        table.creationWaits.all(),
                        table.jobs.all(),
                        table.jobs.pauses.all(),
                        table.leases.ended()));
    }

    TableSnapshot(LockTable table, Contents contents) {
        this.table = table;
        this.contents = contents;
        this.acceptedCommands = table.acceptedCommands;
        this.resources = contents.resources.iterator();
        this.sessions = contents.sessions.iterator();
        this.claims = contents.resources.iterator();
        this.families = contents.families.iterator();
        this.waits = contents.waits.iterator();
        this.jobs = contents.jobs.iterator();
        this.pauses = contents.pauses.iterator();
        this.endedLeases = contents.endedLeases.entrySet().iterator();
    }

    @Override
    public boolean hasNext() {
        return !ended;
    }

    /** @throws IllegalStateException if the table has accepted a command since the snapshot began */
    @Override
    public byte[] next() {
        if (ended) {
            throw new NoSuchElementException("the snapshot is complete");
        }
        if (table.acceptedCommands != acceptedCommands) {
            throw new IllegalStateException("the table has changed since the snapshot began");
        }
        out.clear();
        out.writeLong(number);
        if (number++ == 0) {
            writeHead();
        }
        while (!ended && out.length() < SEGMENT_BYTES) {
            writeNext();
        }
        return Segment.of(out);
    }

    private void writeHead() {
        TableState state = table.state;
        out.writeText(TITLE);
        out.writeInt(VERSION);
        out.writeInt(state.rules.level());
        out.writeLong(state.settingsVersion);
        out.writeLimits(state.limits);
        out.writeZone(state.zone);
        out.writeLong(state.nowMicros);
        out.writeLong(state.nextToken);
        out.writeLong(state.nextArrival);
        out.writeLong(state.nextOrder);
        out.writeInt(state.lastOpened.size());
        for (Map.Entry<Integer, Long> opened : state.lastOpened.entrySet()) {
            out.writeId(new SessionId(opened.getKey(), opened.getValue()));
        }
        if (state.monotonicMicros != 0) {
            out.writeByte(MONOTONIC_TIME);
            out.writeLong(state.monotonicMicros);
        }
    }

    private void writeNext() {
        if (resources.hasNext()) {
            writeResource(resources.next());
        } else if (attachments.hasNext()) {
            Attachment attachment = attachments.next();
            out.writeByte(ATTACHMENT);
            out.writeLong(attachment.resource.order);
            out.writeBoolean(attachment == attachment.session.lastRequested);
        } else if (compounds.hasNext()) {
            writeCompound(compounds.next());
        } else if (sessions.hasNext()) {
            writeSession(sessions.next());
        } else if (claims.hasNext()) {
            writeClaims(claims.next());
        } else if (waits.hasNext()) {
            writeCreationWait(waits.next());
        } else if (families.hasNext()) {
            out.writeByte(FAMILY);
            CompoundRecords.write(families.next(), out);
        } else if (unfinishedJob != null) {
            writeRunIds(unfinishedJob);
        } else if (jobs.hasNext()) {
            JobHistory job = jobs.next();
            JobRecords.write(job, table.state.rules, out);
            unfinishedJob = job.name();
            nextRunId = 0;
        } else if (pauses.hasNext()) {
            out.writeByte(JOB_PAUSE);
            JobRecords.writePause(pauses.next(), out);
        } else if (endedLeases.hasNext()) {
            Map.Entry<LeaseKey, Long> ending = endedLeases.next();
            out.writeByte(ENDED_LEASE);
            out.writeKey(ending.getKey());
            out.writeLong(ending.getValue());
        } else {
            out.writeByte(END);
            out.writeInt(contents.resources.size());
            out.writeInt(contents.sessions.size());
            ended = true;
        }
    }

    private void writeRunIds(ResourceName job) {
        RunIdMemory ids = table.jobs.runIds.of(job);
        if (ids == null || nextRunId == ids.size()) {
            unfinishedJob = null;
        } else {
            out.writeByte(RUN_IDS);
            out.writeName(job);
            nextRunId = ids.write(nextRunId, out);
        }
    }

    private void writeResource(Resource resource) {
        out.writeByte(RESOURCE);
        out.writeName(resource.name);
        out.writeLong(resource.order);
        out.writeInt(resource.lifespanMillis);
        out.writeLong(resource.idleDeadlineMicros);
        out.writeLong(resource.deadlineMicros());
        resource.writeState(out);
        if (resource.source != null) {
            out.writeByte(CREATOR);
            out.writeText(resource.source);
        }
        if (resource.priorityGrants != 0) {
            out.writeByte(PRIORITY_GRANTS);
            out.writeInt(resource.priorityGrants);
        }
    }

    private void writeSession(Session session) {
        out.writeByte(SESSION);
        out.writeId(session.id);
        out.writeInfo(session.info);
        out.writeLong(session.lastNumber);
        out.writeBoolean(session.wasDetached);
        if (table.sessions.isLost(session.id)) {
            out.writeByte(LOST);
        }
        if (session.stopTime.micros() > 0) {
            out.writeByte(STOP_TIME);
            out.writeStopTime(session.stopTime);
        }
        if (session.stoppingFor != null) {
            out.writeByte(STOPPING);
            out.writeId(session.stoppingFor.session());
            out.writeLong(session.stoppingFor.request());
        }
        if (session.lease != null) {
            writeLease(session.lease);
        }
        if (session.promise != null) {
            out.writeByte(PROMISE);
            session.promise.write(out, table.state.rules);
        }
        attachments = contents.attachments.apply(session).iterator();
        compounds = session.compounds().iterator();
    }

    private void writeCompound(CompoundRequest compound) {
        out.writeByte(COMPOUND);
        CompoundRecords.write(compound, out);
        writeTimes(COMPOUND_TIMES, compound.session, compound.number);
    }

    private void writeLease(Lease lease) {
        out.writeByte(LEASE);
        out.writeBoolean(lease.key != null);
        if (lease.key != null) {
            out.writeKey(lease.key);
        }
        out.writeLong(lease.ttlMicros);
        out.writeLong(lease.order);
        out.writeLong(lease.deadlineMicros());
        lease.ended.write(out);
        JobRecords.writePlaces(table.jobs.waiters.of(lease.session.id), out);
        if (lease.connection.number() != 0) {
            out.writeByte(LEASE_ATTACHMENT);
            out.writeLong(lease.connection.number());
            out.writeBoolean(lease.connection.isAbandoned());
        }
        for (Lease.EndReason reason : lease.ended.reasons) {
            out.writeByte(END_REASON);
            out.writeLong(reason.request());
            out.writeText(reason.text());
        }
    }

    private void writeLeaseRequest(Claim claim) {
        if (claim.compound() == null) {
            writeTimes(LEASE_REQUEST, claim.attachment.session, claim.request);
        }
    }

    private void writeTimes(int kind, Session session, long number) {
        Lease.Request request = session.lease == null ? null : session.lease.requests.get(number);
        if (request != null && request.hasTimes()) {
            out.writeByte(kind);
            out.writeTimes(request.times);
            out.writeLong(request.keptUntilMicros);
            out.writeLong(request.deadlineMicros());
        }
    }

    private void writeClaims(Resource resource) {
        for (Claim claim : resource.holders) {
            writeClaim(HOLDER, claim);
            out.writeLong(claim.token);
            out.writeLong(claim.grantedMicros);
            out.writeInt(claim.value);
            out.writeOptional(claim.element);
            writeElements(claim.moreValues);
            writeLeaseRequest(claim);
        }
        for (Claim claim : resource.waitersAfter(Long.MIN_VALUE)) {
            writeClaim(WAITER, claim);
            out.writeInt(resource.overtakesOf(claim));
            writeLeaseRequest(claim);
        }
    }

    private void writeElements(int[] values) {
        if (values.length > 0) {
            out.writeByte(ELEMENTS);
            out.writeInt(values.length);
            for (int value : values) {
                out.writeInt(value);
            }
        }
    }

    private void writeOptions(AcquireOptions options, int priority) {
        if (priority != 0 || !options.equals(AcquireOptions.NONE)) {
            out.writeByte(OPTIONS);
            out.writeOptions(options);
            out.writeInt(priority);
        }
    }

    private void writeTask(@Nullable String task) {
        if (task != null) {
            out.writeByte(TASK);
            out.writeText(task);
        }
    }

    private void writeClaim(int kind, Claim claim) {
        Resource resource = claim.attachment.resource;
        // A single record would be read as the task, so the enclosing task is never written by itself.
        if (claim.task != null) {
            writeTask(claim.outermostWaiting);
            writeTask(claim.task);
        }
        writeOptions(claim.options, claim.priority());
        out.writeByte(kind);
        out.writeLong(resource.order);
        out.writeId(claim.session());
        out.writeLong(claim.request);
        if (resource.name.type() == ResourceType.HIERARCHICAL) {
            out.writeName(claim.name);
        }
        out.writeInt(claim.mode.code());
        out.writeInt(claim.quantity);
        out.writeLong(claim.sinceMicros);
        out.writeLong(claim.arrival);
    }

    private void writeCreationWait(CreationWait wait) {
        writeTask(wait.request.task());
        writeOptions(wait.request.options(), 0);
        out.writeByte(CREATION_WAIT);
        out.writeId(wait.session.id);
        out.writeLong(wait.number);
        out.writeRequest(wait.request);
        out.writeLong(wait.sinceMicros);
        out.writeLong(wait.arrival);
    }
}
