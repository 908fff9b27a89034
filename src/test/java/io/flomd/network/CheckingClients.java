package io.flomd.network;

import io.flomd.engine.EffectSink;
import io.flomd.engine.LeaseHandle;
import io.flomd.engine.LockSession;
import io.flomd.engine.Validity;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clients that use every ready node in turn, including nodes that should no longer be members. They check the cluster's
 * guarantees: a lock has one holder, tokens and sequences only increase, and a lease lasts until the cluster is
 * recovered, but no longer.
 *
 * <p>Only one request runs at a time, and a holder asks its own node whether it still holds its lock. No check
 * therefore depends on the speed of the machine.
 */
final class CheckingClients implements AutoCloseable {

    private static final SessionInfo CLIENT = new SessionInfo("test", "127.0.0.1", null, 0);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String SEQUENCE = "_s_invoice[100]";
    private static final int HOLDERS = 3;
    private static final long PAUSE_NANOS = 150_000_000;

    /** Time after which a request is abandoned. Its result is then unknown, and is not checked. */
    private static final long TIMEOUT_MILLIS = 1_500;

    private final SplittableRandom random;
    private final Supplier<Collection<ClusterHost>> hosts;
    private final Consumer<String> onFault;
    private final Thread thread = new Thread(this::run, "checking-clients");

    /** Guards the fields below. The lock is fair so that the {@link ClusterOperator}'s thread is not starved. */
    private final ReentrantLock turn = new ReentrantLock(true);

    private final Deque<Holder> holders = new ArrayDeque<>();
    private final List<LeaseKey> leasesBeforeRecovery = new ArrayList<>();

    /** A lease that is never ended, so that it lives through every incident until the next recovery. */
    private @Nullable Holder resident;

    private int lastName;
    private long lastToken;
    private long lastSequence;
    private final Map<Check, Integer> checks = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    /** The checks that are counted. A request without an answer checks nothing. */
    enum Check {
        SEQUENCE_VALUE,
        LOCK_OF_SESSION,
        LOCK_OF_LEASE,
        RENEWAL_OF_RESIDENT,
        LEASE_AFTER_RECOVERY
    }

    /** A client that has a lock, through either a session or a lease. */
    private record Holder(
            String lock,
            ClusterHost host,
            @Nullable LockSession session,
            @Nullable LeaseKey lease) {
        boolean stillHolds() {
            return session == null || session.validity() == Validity.VALID;
        }
    }

    CheckingClients(SplittableRandom random, Supplier<Collection<ClusterHost>> hosts, Consumer<String> onFault) {
        this.random = random;
        this.hosts = hosts;
        this.onFault = onFault;
        thread.start();
    }

    /** Returns how often each check has been made so far. */
    Map<Check, Integer> checks() {
        return Map.copyOf(checks);
    }

    /** Whether every check that applies has been made again since {@link #checks} returned these counts. */
    boolean haveCheckedAllSince(Map<Check, Integer> before) {
        turn.lock();
        try {
            return leasesBeforeRecovery.isEmpty()
                    && Stream.of(Check.values())
                            .filter(check -> check != Check.LEASE_AFTER_RECOVERY)
                            .allMatch(check -> checks.getOrDefault(check, 0) > before.getOrDefault(check, 0));
        } finally {
            turn.unlock();
        }
    }

    private void count(Check check) {
        checks.merge(check, 1, Integer::sum);
    }

    private void run() {
        while (!isClosed) {
            try {
                hosts.get().forEach(this::visit);
            } catch (RuntimeException e) {
                onFault.accept("a client failed: " + e);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /**
     * Runs all checks against one node. Returns whether the node granted a lock, which proves that it has a majority.
     */
    boolean visit(ClusterHost host) {
        turn.lock();
        try {
            EngineNode node = host.node();
            if (node == null || !node.isReady() || !takeSequence(host, node)) {
                return false;
            }
            checkResident(host, node);
            holders.forEach(holder -> contest(holder, host, node));
            leasesBeforeRecovery.removeIf(lease -> isToldOfLoss(lease, host, node));
            replaceOldestHolder(host, node);
            return true;
        } finally {
            turn.unlock();
        }
    }

    /**
     * Tells the clients that the cluster is about to be recovered. A recovery may lose the latest grants.
     *
     * @param survivingSequence the last sequence value that is known to be in the surviving node's log
     */
    void onRecovery(long survivingSequence) {
        turn.lock();
        try {
            if (resident != null) {
                holders.add(resident);
                resident = null;
            }
            holders.stream().map(Holder::lease).filter(Objects::nonNull).forEach(leasesBeforeRecovery::add);
            holders.clear();
            lastSequence = survivingSequence;
        } finally {
            turn.unlock();
        }
    }

    private boolean takeSequence(ClusterHost host, EngineNode node) {
        if (!(tryLock(node, SEQUENCE, LockSession::close) instanceof LockEffect.Granted grant)) {
            return false;
        }
        long value = Long.parseLong(Objects.requireNonNull(grant.element()));
        if (value <= lastSequence) {
            onFault.accept("the sequence went back: " + host + " gave " + value + " after " + lastSequence);
        }
        if (grant.token() <= lastToken) {
            onFault.accept("the token went back: " + host + " gave " + grant.token() + " after " + lastToken);
        }
        lastSequence = value;
        lastToken = grant.token();
        host.lastSequence = value;
        count(Check.SEQUENCE_VALUE);
        return true;
    }

    private void checkResident(ClusterHost host, EngineNode node) {
        Holder holder = resident;
        if (holder == null) {
            resident = lockWithLease("r" + ++lastName, host, node);
            return;
        }
        contest(holder, host, node);
        LeaseStatus status = ask(node, Objects.requireNonNull(holder.lease), LeaseHandle::renew);
        if (status == null) {
            return;
        }
        count(Check.RENEWAL_OF_RESIDENT);
        if (status != LeaseStatus.RENEWED) {
            onFault.accept("a lease was lost: " + host + " answered " + status + " to the holder of " + holder.lock);
            resident = null;
        }
    }

    private void contest(Holder holder, ClusterHost host, EngineNode node) {
        LockEffect answer = tryLock(node, holder.lock, LockSession::close);
        boolean isGranted = answer instanceof LockEffect.Granted;
        if (!(isGranted || answer instanceof LockEffect.Refused) || !holder.stillHolds()) {
            return;
        }
        count(holder.lease == null ? Check.LOCK_OF_SESSION : Check.LOCK_OF_LEASE);
        if (isGranted) {
            onFault.accept(
                    "two holders: " + host + " granted " + holder.lock + ", which " + holder.host + " had granted");
        }
    }

    private boolean isToldOfLoss(LeaseKey lease, ClusterHost host, EngineNode node) {
        LeaseStatus status = ask(node, lease, LeaseHandle::renew);
        if (status == LeaseStatus.RENEWED) {
            onFault.accept("a lease from before the recovery was renewed at " + host);
        }
        if (status != null) {
            count(Check.LEASE_AFTER_RECOVERY);
        }
        return status != null;
    }

    private void replaceOldestHolder(ClusterHost host, EngineNode node) {
        if (holders.size() >= HOLDERS) {
            Holder oldest = holders.remove();
            if (oldest.session != null) {
                oldest.session.close();
            } else if (oldest.lease != null) {
                ask(node, oldest.lease, LeaseHandle::end);
            }
        }
        String lock = "r" + ++lastName;
        if (random.nextBoolean()) {
            List<LockSession> session = new ArrayList<>();
            if (tryLock(node, lock, session::add) instanceof LockEffect.Granted) {
                holders.add(new Holder(lock, host, session.get(0), null));
            }
            return;
        }
        Holder holder = lockWithLease(lock, host, node);
        if (holder != null) {
            holders.add(holder);
        }
    }

    /** Takes an unused lock with a new lease. Returns null if that fails, which is a fault if the node has answered. */
    private @Nullable Holder lockWithLease(String lock, ClusterHost host, EngineNode node) {
        LeaseKey lease = new LeaseKey(random.nextLong(), random.nextLong());
        LeaseStatus status = ask(node, lease, handle -> handle.open(CLIENT, HOUR));
        if (status == LeaseStatus.OPENED) {
            status = ask(node, lease, handle -> handle.acquire(1, request(lock), LockTimes.NONE));
        }
        if (status != null && status != LeaseStatus.HELD) {
            onFault.accept("a new lease did not get the free lock " + lock + ": " + host + " answered " + status);
        }
        return status == LeaseStatus.HELD ? new Holder(lock, host, null, lease) : null;
    }

    private static AcquireRequest request(String lock) {
        int lifespanMillis = lock.equals(SEQUENCE) ? (int) HOUR.toMillis() : 0;
        return new AcquireRequest(ResourceName.of(lock), LockMode.EX, 1, false, true, lifespanMillis);
    }

    /**
     * Requests a lock in a new session. Returns the answer, or null if the node does not answer.
     *
     * @param afterwards is called with the new session once the request has been answered or has timed out
     */
    private static @Nullable LockEffect tryLock(EngineNode node, String lock, Consumer<LockSession> afterwards) {
        CompletableFuture<LockEffect> answer = new CompletableFuture<>();
        LockSession session = node.engine.open(CLIENT, answer::complete);
        if (session == null) {
            return null;
        }
        session.acquire(request(lock));
        LockEffect effect = await(answer);
        afterwards.accept(session);
        return effect;
    }

    /** Sends a lease command and returns the resulting status, or null if there is no answer. */
    private static @Nullable LeaseStatus ask(EngineNode node, LeaseKey lease, Consumer<LeaseHandle> command) {
        CompletableFuture<LeaseStatus> answer = new CompletableFuture<>();
        EffectSink sink = effect -> {
            if (effect instanceof LockEffect.LeaseReply reply && reply.status() != LeaseStatus.UNKNOWN) {
                answer.complete(reply.status());
            }
        };
        try (LeaseHandle handle = node.engine.leaseHandle(lease, sink)) {
            if (handle == null) {
                return null;
            }
            command.accept(handle);
            return await(answer);
        }
    }

    private static <T> @Nullable T await(CompletableFuture<T> answer) {
        return answer.completeOnTimeout(null, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    @Override
    public void close() throws InterruptedException {
        isClosed = true;
        thread.join();
    }
}
