package io.flomd.table;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceType;
import io.flomd.table.Session.CreationWait;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.text.BoundedText;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Restores a table from the segments of {@link TableSnapshot}. */
final class SnapshotLoader {
    private final LockTable table;
    /** Resources in order of creation. */
    private final List<Resource> resources = new ArrayList<>();

    private @Nullable Session lastSession;
    private @Nullable Claim lastClaim;
    /** The task that belongs to the next request in the snapshot. */
    private @Nullable String nextTask;

    private @Nullable String outermostWaiting;
    /** Resource and order of the last waiter that was read. */
    private @Nullable Resource lastQueued;

    private long lastOrder;
    /** Options and priority of the next claim or wait for creation. */
    private AcquireOptions nextOptions = AcquireOptions.NONE;

    private int nextPriority;
    /**
     * Attachments whose waiters must be sorted by arrival at the end, because the snapshot lists them in priority
     * order.
     */
    private final Set<Attachment> unsorted = new LinkedHashSet<>();

    /** Compound requests in the order of their records. */
    private final List<CompoundRequest> compounds = new ArrayList<>();

    private int lastPart;
    private boolean ended;

    private SnapshotLoader(LockTable table) {
        this.table = table;
    }

    static LockTable of(Iterator<byte[]> segments) {
        if (!segments.hasNext()) {
            throw new IllegalArgumentException("the snapshot is empty");
        }
        byte[] first = segments.next();
        int version = readVersion(Segment.body(first, 0, TableSnapshot.VERSION));
        SnapshotReader head = Segment.body(first, 0, version);
        SnapshotLoader loader = new SnapshotLoader(readHead(head));
        loader.readRecords(head);
        for (long number = 1; segments.hasNext(); number++) {
            if (loader.ended) {
                throw new IllegalArgumentException("the snapshot continues after its end");
            }
            loader.readRecords(Segment.body(segments.next(), number, version));
        }
        if (!loader.ended) {
            throw new IllegalArgumentException("the snapshot is truncated after a segment");
        }
        return loader.table;
    }

    private static int readVersion(SnapshotReader in) {
        String title = in.readText();
        int version = in.readInt();
        if (!title.equals(TableSnapshot.TITLE)
                || version < TableSnapshot.VERSION_3
                || version > TableSnapshot.VERSION) {
            throw new IllegalArgumentException("a snapshot of version " + version + " titled '" + BoundedText.of(title)
                    + "' is not supported; this release reads versions " + TableSnapshot.VERSION_3 + " to "
                    + TableSnapshot.VERSION);
        }
        return version;
    }

    private static LockTable readHead(SnapshotReader in) {
        readVersion(in);
        int level = in.version() < TableSnapshot.VERSION ? LockTable.FIRST_LEVEL : in.readLevel();
        long settingsVersion = in.readLong();
        LockLimits limits = in.version() < TableSnapshot.VERSION ? in.readLimits(7) : in.readLimits();
        TableZone zone = in.readZone();
        long nowMicros = in.readLong();
        TableState state = new TableState(level, limits, zone, in.readLong());
        state.settingsVersion = settingsVersion;
        state.nowMicros = nowMicros;
        state.nextArrival = in.readLong();
        state.nextOrder = in.readLong();
        LockTable table = new LockTable(state);
        for (int left = in.readCount(); left > 0; left--) {
            state.noteOpened(in.readId());
        }
        return table;
    }

    /**
     * Reads all records of a segment. Inconsistent data causes an {@link IllegalArgumentException}, just like corrupt
     * data.
     */
    private void readRecords(SnapshotReader in) {
        try {
            while (!in.isAtEnd()) {
                readRecord(in);
            }
        } catch (IllegalStateException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the snapshot contradicts itself", e);
        }
    }

    private void readRecord(SnapshotReader in) {
        int kind = in.readByte();
        int part = kind == TableSnapshot.TASK || kind == TableSnapshot.OPTIONS ? lastPart : partOf(kind);
        if (part < lastPart) {
            throw in.damaged("a record of kind " + kind + " comes after records that refer to it");
        }
        lastPart = part;
        switch (kind) {
            case TableSnapshot.RESOURCE -> readResource(in);
            case TableSnapshot.CREATOR -> readCreator(in);
            case TableSnapshot.RESOURCES_PER_SOURCE ->
                table.state.limits = table.state.limits.with(TableLimit.RESOURCES_PER_SOURCE, in.readInt());
            case TableSnapshot.SESSION -> readSession(in);
            case TableSnapshot.PRINCIPAL -> {
                Session session = lastSession(in, "principal");
                session.info = session.info.withPrincipal(in.readText());
            }
            case TableSnapshot.LOST -> table.sessions.markLost(lastSession(in, "mark"));
            case TableSnapshot.ATTACHMENT -> readAttachment(in);
            case TableSnapshot.HOLDER -> readHolder(in);
            case TableSnapshot.WAITER -> readWaiter(in);
            case TableSnapshot.CREATION_WAIT -> readCreationWait(in);
            case TableSnapshot.MONOTONIC_TIME -> table.state.monotonicMicros = in.readLong();
            case TableSnapshot.LEASE -> readLease(in);
            case TableSnapshot.LEASE_REQUEST -> readLeaseRequest(in);
            case TableSnapshot.TASK -> {
                outermostWaiting = nextTask;
                nextTask = in.readText();
            }
            case TableSnapshot.OPTIONS -> {
                nextOptions = in.readOptions();
                nextPriority = in.readInt();
            }
            case TableSnapshot.PRIORITY_GRANTS -> resources.get(resources.size() - 1).priorityGrants = in.readInt();
            case TableSnapshot.ELEMENTS -> readElements(in);
            case TableSnapshot.ENDED_LEASE -> table.leases.restoreEnded(in.readKey(), in.readLong());
            case TableSnapshot.COMPOUND ->
                compounds.add(CompoundRecords.readRequest(table, lastSession(in, "request"), in));
            case TableSnapshot.COMPOUND_TIMES -> {
                CompoundRequest compound = compounds.get(compounds.size() - 1);
                readTimes(in, compound.session, compound.number);
            }
            case TableSnapshot.PROMISE ->
                table.promises.add(Promise.read(in, lastSession(in, "promise"), table.state.rules));
            case TableSnapshot.STOP_TIME -> lastSession(in, "stop time").stopTime = in.readStopTime();
            case TableSnapshot.STOPPING -> readStopping(in);
            case TableSnapshot.LEASE_ATTACHMENT -> readLeaseAttachment(in);
            case TableSnapshot.END_REASON -> lastSession(in, "reason").noteEndReason(in.readLong(), in.readText());
            case TableSnapshot.FAMILY -> CompoundRecords.readFamily(table, in);
            case TableSnapshot.JOB -> table.jobs.put(JobRecords.read(table.state.rules, in));
            case TableSnapshot.RUN_IDS -> table.jobs.runIds.change(in.readName(), ids -> ids.read(in));
            case TableSnapshot.JOB_PAUSE -> table.jobs.pauses.add(JobRecords.readPause(in));
            case TableSnapshot.JOB_WAITER -> JobRecords.readPlace(table, lastSession(in, "waiter"), in);
            case TableSnapshot.END -> readEnd(in);
            default -> throw in.damaged("unknown record kind " + kind);
        }
    }

    /**
     * Returns the section of the snapshot in which a record kind belongs: 0 for resources, 1 for sessions, 2 for
     * claims, and 3 for the rest.
     */
    private static int partOf(int kind) {
        return switch (kind) {
            case TableSnapshot.MONOTONIC_TIME,
                    TableSnapshot.RESOURCE,
                    TableSnapshot.CREATOR,
                    TableSnapshot.PRIORITY_GRANTS,
                    TableSnapshot.RESOURCES_PER_SOURCE -> 0;
            case TableSnapshot.SESSION,
                    TableSnapshot.PRINCIPAL,
                    TableSnapshot.LOST,
                    TableSnapshot.LEASE,
                    TableSnapshot.LEASE_ATTACHMENT,
                    TableSnapshot.PROMISE,
                    TableSnapshot.STOP_TIME,
                    TableSnapshot.STOPPING,
                    TableSnapshot.END_REASON,
                    TableSnapshot.COMPOUND,
                    TableSnapshot.COMPOUND_TIMES,
                    TableSnapshot.JOB_WAITER,
                    TableSnapshot.ATTACHMENT -> 1;
            case TableSnapshot.HOLDER, TableSnapshot.ELEMENTS, TableSnapshot.WAITER, TableSnapshot.LEASE_REQUEST -> 2;
            default -> 3;
        };
    }

    private void readResource(SnapshotReader in) {
        long orderBefore = resources.isEmpty() ? -1 : resources.get(resources.size() - 1).order;
        Resource resource = Resource.create(in.readName(), in.readLong(), in.readInt());
        if (resource.order <= orderBefore || resource.order >= table.state.nextOrder) {
            // The creation number must be valid and unique, because later records use it to refer to the resource. This
            // also applies to the records of the next snapshot that the table writes.
            throw in.damaged(resource.name + " cannot have been created as number " + resource.order);
        }
        resource.idleDeadlineMicros = in.readLong();
        table.deadlines.schedule(resource, in.readLong());
        resource.readState(in);
        table.resources.add(resource);
        resources.add(resource);
    }

    private void readCreator(SnapshotReader in) {
        Resource resource = resources.get(resources.size() - 1);
        if (resource.source != null) {
            throw in.damaged(resource.name + " was created twice");
        }
        table.resources.setSource(resource, in.readText());
    }

    private void readSession(SnapshotReader in) {
        Session session = table.sessions.open(
                in.readId(), in.version() < TableSnapshot.VERSION ? in.readShortInfo() : in.readInfo());
        session.lastNumber = in.readLong();
        session.wasDetached = in.readBoolean();
        lastSession = session;
    }

    private Session lastSession(SnapshotReader in, String record) {
        if (lastSession == null) {
            throw in.damaged("there is no session before this " + record);
        }
        return lastSession;
    }

    private void readLease(SnapshotReader in) {
        Session session = lastSession(in, "lease");
        if (session.lease != null) {
            throw in.damaged("session " + session.id + " has two leases");
        }
        LeaseKey key = in.readBoolean() ? in.readKey() : null;
        Lease lease = table.leases.add(session, key, in.readLong(), in.readLong());
        table.leases.schedule(lease, in.readLong());
        lease.ended.read(in);
    }

    private void readStopping(SnapshotReader in) {
        Session keeper = lastSession(in, "stopping lock");
        if (!keeper.id.isKept() || keeper.lease != null || keeper.stoppingFor != null) {
            throw in.damaged("session " + keeper.id + " cannot have this stopping lock");
        }
        table.stopping.add(keeper, new StoppingLocks.Origin(in.readId(), in.readLong(), keeper.id.counter()));
    }

    private void readLeaseAttachment(SnapshotReader in) {
        Lease lease = lastSession(in, "attachment").lease;
        if (lease == null || !table.state.rules.hasLeaseAttachments()) {
            throw in.damaged("this attachment follows no lease of table level 5");
        }
        lease.connection = new Lease.Connection(in.readLong(), in.readBoolean());
    }

    private void readLeaseRequest(SnapshotReader in) {
        if (lastClaim == null) {
            throw in.damaged("there is no lease request before these times");
        }
        readTimes(in, lastClaim.attachment.session, lastClaim.request);
    }

    private void readTimes(SnapshotReader in, Session session, long number) {
        Lease lease = session.lease;
        if (lease == null || !lease.requests.containsKey(number)) {
            throw in.damaged("there is no lease request before these times");
        }
        table.leases.restore(lease, number, in.readTimes(), in.readLong(), in.readLong());
    }

    private void readAttachment(SnapshotReader in) {
        Session session = lastSession(in, "attachment");
        Attachment attachment = session.attachTo(resource(in));
        if (in.readBoolean()) {
            session.lastRequested = attachment;
        }
    }

    private void readHolder(SnapshotReader in) {
        Claim claim = readClaim(in);
        lastClaim = claim;
        claim.token = in.readLong();
        claim.grantedMicros = in.readLong();
        claim.value = in.readInt();
        claim.element = in.readOptional();
        claim.attachment.resource.restoreHolder(claim);
        claim.attachment.resource.addHolder(claim);
    }

    private void readWaiter(SnapshotReader in) {
        Claim claim = readClaim(in);
        Resource resource = claim.attachment.resource;
        if (lastQueued != null && resource.order < lastQueued.order) {
            throw in.damaged("waiters for " + resource.name + " come after those for " + lastQueued.name);
        }
        if ((resource == lastQueued && claim.order <= lastOrder) || claim.arrival >= table.state.nextArrival) {
            throw in.damaged("a waiter cannot have arrived as number " + claim.arrival);
        }
        CompoundRequest compound = claim.compound();
        claim.element = compound == null ? null : compound.partOf(claim).inherited;
        resource.enqueue(List.of(claim), table.context);
        claim.attachment.addWaiter(claim);
        if (claim.hasPriority()) {
            unsorted.add(claim.attachment);
        }
        resource.restoreOvertakes(claim, in.readInt(), table.context);
        lastQueued = resource;
        lastOrder = claim.order;
        lastClaim = claim;
    }

    private Claim readClaim(SnapshotReader in) {
        Resource resource = resource(in);
        Session session = session(in);
        Attachment attachment = session.attachments().get(resource.name);
        if (attachment == null) {
            throw in.damaged("session " + session.id + " is not attached to " + resource.name);
        }
        Claim claim = new Claim(
                attachment,
                in.readLong(),
                resource.name.type() == ResourceType.HIERARCHICAL ? in.readNameIn(resource) : resource.name,
                LockMode.ofCode(in.readInt()),
                in.readInt(),
                in.readLong(),
                in.readLong());
        claim.outermostWaiting = outermostWaiting;
        claim.task = takeTask();
        claim.options = takeOptions();
        if (claim.arrival < 0
                || claim.arrival >= Claim.ARRIVAL_BOUND
                || nextPriority < 0
                || nextPriority > Claim.TAKEOVER_PRIORITY) {
            throw in.damaged("request " + claim.arrival + " cannot have priority " + nextPriority);
        }
        claim.prioritize(nextPriority);
        nextPriority = 0;
        return claim;
    }

    private AcquireOptions takeOptions() {
        AcquireOptions options = nextOptions.shared();
        nextOptions = AcquireOptions.NONE;
        return options;
    }

    private void readElements(SnapshotReader in) {
        Claim claim = lastClaim;
        if (claim == null || !(claim.attachment.resource instanceof SetResource set)) {
            throw in.damaged("there is no holder before these elements");
        }
        claim.moreValues = new int[in.readCount()];
        for (int i = 0; i < claim.moreValues.length; i++) {
            claim.moreValues[i] = in.readInt();
            set.take(claim.moreValues[i]);
        }
    }

    private @Nullable String takeTask() {
        String task = nextTask;
        nextTask = null;
        outermostWaiting = null;
        return task;
    }

    private void readCreationWait(SnapshotReader in) {
        Session session = session(in);
        table.creationWaits.add(new CreationWait(
                session,
                in.readLong(),
                in.readRequest().ofTask(takeTask()).with(takeOptions()),
                in.readLong(),
                in.readLong()));
    }

    private void readEnd(SnapshotReader in) {
        if (in.readInt() != table.resources.size() || in.readInt() != table.sessions.size()) {
            throw in.damaged("the snapshot has " + table.resources.size() + " resources and " + table.sessions.size()
                    + " sessions, not as many as it says");
        }
        in.expectEnd();
        unsorted.forEach(attachment -> attachment.waiters.sort());
        compounds.forEach(table.compounds::restore);
        table.resources.all().forEach(table.memory::recount);
        ended = true;
    }

    private Session session(SnapshotReader in) {
        SessionId id = in.readId();
        Session session = table.sessions.get(id);
        if (session == null) {
            throw in.damaged("session " + id + " is not in the snapshot");
        }
        return session;
    }

    private Resource resource(SnapshotReader in) {
        long order = in.readLong();
        int low = 0;
        int high = resources.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long found = resources.get(middle).order;
            if (found == order) {
                return resources.get(middle);
            } else if (found < order) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        throw in.damaged("resource " + order + " is not in the snapshot");
    }
}
