package io.flomd.client.connection;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.LockRequest;
import io.flomd.client.failover.Refusals;
import io.flomd.resource.JobMessage;
import io.flomd.text.EscapedText;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.LeaseRequestAttributes;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The request-response calls that manage leases and look up holders. Each is sent as a lock request for an invalid
 * name, so it never acquires a lock.
 *
 * @param limit how long to wait for each answer
 */
public record LeaseRpc(ClientSettings settings, Connection connection, Duration limit) {
    /** An invalid resource name. Every server refuses a request for it without side effects. */
    static final String NO_NAME = "are-you-there";

    private LeaseReplyAttributes ask(LeaseRequestAttributes asked) {
        LeaseReplyAttributes attributes =
                ask(message(settings, asked, settings.process()), limit).lease();
        if (attributes == null) {
            throw Refusals.noLeases(connection.server());
        }
        return attributes;
    }

    /**
     * Increases the time to live of a lease before its client detaches from it.
     *
     * @return false if the lease has already expired
     * @throws FlomException if the server does not answer, or refuses the secret or the time
     */
    public boolean lengthen(String secret, long ttlMillis) {
        LeaseReplyAttributes present = ask(LeaseRequestAttributes.ofDetached(secret, null));
        if (!isOpen(present)) {
            return false;
        } else if (LeaseReplyAttributes.NESTED.equals(present.reason())) {
            throw new FlomException(
                    ReturnCode.INVALID_OPTION, "the lock runs under another one, and " + LeaseReplyAttributes.NESTED);
        }
        requireAccepted(ask(LeaseRequestAttributes.ofLease(secret, ttlMillis)));
        return true;
    }

    /**
     * Sets the remaining time of a lease whose client has detached from it.
     *
     * @param ttlMillis the time from now until the lease expires; 0 revokes it
     * @return false if the lease has already expired or lost a lock
     * @throws FlomException if the server does not answer, or refuses the secret or the time
     */
    public boolean changeDetached(String secret, long ttlMillis) {
        LeaseReplyAttributes present = ask(LeaseRequestAttributes.ofDetached(secret, null));
        if (!isOpen(present)) {
            return false;
        }
        LeaseReplyAttributes changed = ask(LeaseRequestAttributes.ofDetached(secret, ttlMillis));
        requireAccepted(changed);
        if (ttlMillis > 0 && changed.leftMillis() > ttlMillis) {
            throw new FlomException(
                    ReturnCode.PROTOCOL_LEVEL_MISMATCH,
                    "server " + connection.server() + " cannot shorten the time, so the locks expire "
                            + changed.leftMillis() + " ms from now; " + Refusals.UPGRADE);
        }
        // The lease may have expired between the query and the change, so check both replies.
        return !present.state().equals(LeaseReplyAttributes.LOST) && (ttlMillis == 0 || !isOver(changed));
    }

    /**
     * Whether the reply shows that the lease exists. Check this before sending a time to live, because sending one for
     * a lease that does not exist would open a new lease.
     */
    private static boolean isOpen(LeaseReplyAttributes present) {
        if (!isOver(present)
                && !present.state().equals("renewed")
                && !present.state().equals(LeaseReplyAttributes.LOST)) {
            throw new FlomException(ReturnCode.INVALID_OPTION, "the key is not valid: " + Refusals.why(present));
        }
        return !isOver(present);
    }

    private static boolean isOver(LeaseReplyAttributes attributes) {
        return attributes.state().equals("no-lease") || attributes.state().equals("lease-over");
    }

    private static void requireAccepted(LeaseReplyAttributes changed) {
        if (changed.state().equals(LeaseReplyAttributes.BAD_VALUE)) {
            throw new FlomException(ReturnCode.INVALID_OPTION, "the server rejected the duration: " + changed.reason());
        }
    }

    /**
     * Returns a request without side effects that shows whether the server supports leases. Only a server that supports
     * them includes a lease state in its answer.
     */
    static FlomMessage.LockRequest probe(ClientSettings settings) {
        LeaseRequestAttributes unknown =
                LeaseRequestAttributes.ofLease(UUID.randomUUID().toString(), null);
        return message(settings, unknown, settings.process());
    }

    /** Returns the first holder that blocks the request; empty if there is none. */
    public Optional<String> holder(LockRequest request) {
        Duration shorter = settings.tryTimeout().compareTo(limit) < 0 ? settings.tryTimeout() : limit;
        String holder = ask(QueuePoller.holderQuery(request), shorter).holder();
        if (holder == null) {
            throw new FlomException(
                    ReturnCode.PROTOCOL_LEVEL_MISMATCH,
                    "server " + connection.server() + " does not report the holder of resource '" + request.resource()
                            + "': its access rules deny this client the lock, or you must " + Refusals.UPGRADE);
        }
        return holder.isEmpty() ? Optional.empty() : Optional.of(EscapedText.plain(holder));
    }

    public LockAnswer tellJob(String secret, JobMessage job) {
        return ask(aboutJob(settings, secret, job), limit);
    }

    public static FlomMessage.LockRequest aboutJob(ClientSettings settings, String secret, JobMessage job) {
        LeaseRequestAttributes lease = LeaseRequestAttributes.ofLease(secret, null);
        return new FlomMessage.LockRequest(
                settings.peerId(), job.encode(), 0, false, 1, false, 0, false, null, null, lease, null, null);
    }

    private LockAnswer ask(FlomMessage.LockRequest message, Duration limit) {
        ConnectionRequest pending = connection.ask(message);
        try {
            pending.awaitAnswer(limit);
            pending.requireConnection();
        } catch (ConnectionEndedException e) {
            throw e.end().asFailure(settings, connection, e.end().detail());
        }
        LockAnswer answer = pending.answer();
        if (answer == null) {
            throw Refusals.silence(connection.server());
        }
        PeerIdCheck.verify(settings, connection, answer.peerId());
        return answer;
    }

    public static FlomMessage.LockRequest message(
            ClientSettings settings, @Nullable LeaseRequestAttributes attributes, @Nullable String process) {
        FlomMessage.LockRequest message = new FlomMessage.LockRequest(
                settings.peerId(), NO_NAME, 0, false, 1, false, 0, false, process, null, attributes, null, null);
        boolean fits =
                process == null || MessageWriter.encode(message).length <= Acquisition.ORIGINAL_MAX_REQUEST_BYTES;
        return fits ? message : message(settings, attributes, null);
    }
}
