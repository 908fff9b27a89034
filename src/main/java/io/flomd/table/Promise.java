package io.flomd.table;

import io.flomd.table.collection.DeadlineQueue;
import io.flomd.table.model.LeaseKey;
import org.jspecify.annotations.Nullable;

/** A stopping server's promise to one session; see {@link Promises}. */
final class Promise extends DeadlineQueue.Item {
    final Session session;
    /** The key with which a connection resumes the session. Null for a lease. */
    final @Nullable LeaseKey key;
    /** Greater than the numbers of the session's earlier promises and, for a connection, of its requests. */
    long number;

    long graceMicros;
    /** The monotonic time before which the locks are not released for silence or for a closed connection. */
    long untilMicros;
    /** Whether the client has not returned yet. */
    boolean isAbsent;
    /** The client's number for its latest attempt to resume. */
    long attempt;
    /** Whether an operator has revoked a lock, so that the session can no longer be resumed as it was. */
    boolean isBroken;
    /** The boot of a host that all clients of this promise have reported, or 0 if there is no such boot. */
    long boot;

    Promise(Session session, @Nullable LeaseKey key, long order) {
        super(order);
        this.session = session;
        this.key = key;
    }

    void write(SnapshotWriter out, TableRules rules) {
        out.writeBoolean(key != null);
        if (key != null) {
            out.writeKey(key);
        }
        out.writeLong(order);
        out.writeLong(number);
        out.writeLong(graceMicros);
        out.writeLong(untilMicros);
        out.writeBoolean(isAbsent);
        out.writeLong(attempt);
        out.writeBoolean(isBroken);
        if (rules.promisesRecordBoots()) {
            out.writeLong(boot);
        }
    }

    static Promise read(SnapshotReader in, Session session, TableRules rules) {
        Promise promise = new Promise(session, in.readBoolean() ? in.readKey() : null, in.readLong());
        if (session.promise != null || (promise.key == null) == (session.lease == null)) {
            throw in.damaged("session " + session.id + " cannot have this promise");
        }
        promise.number = in.readLong();
        promise.graceMicros = in.readLong();
        promise.untilMicros = in.readLong();
        promise.isAbsent = in.readBoolean();
        promise.attempt = in.readLong();
        promise.isBroken = in.readBoolean();
        promise.boot = rules.promisesRecordBoots() ? in.readLong() : 0;
        return promise;
    }
}
