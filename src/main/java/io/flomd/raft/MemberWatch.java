package io.flomd.raft;

import io.flomd.cluster.MemberIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.Daemon;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which members respond, and logs each change of the members and of the leader. In Raft, only the leader
 * hears from everyone, so this class exchanges handshakes with every member. That also works without a majority.
 * Thread-safe.
 */
final class MemberWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberWatch.class);

    /** The leader relies on this interval, also in other releases (see {@link IncomingCalls}). */
    static final Duration INTERVAL = Duration.ofSeconds(2);

    private final RatisNode node;
    private final MembershipManager membership;
    private final Consumer<NodeHandshake> onAnswer;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task ->
            Daemon.newBuilder().setName("flom-members").setRunnable(task).build());
    private final Map<String, Contact> contacts = new ConcurrentHashMap<>();

    // Only the watch's thread uses these fields.
    private List<String> members = List.of();
    private @Nullable String leader;

    /** @param onAnswer receives each answer from a member's address, and may block */
    MemberWatch(RatisNode node, MembershipManager membership, Consumer<NodeHandshake> onAnswer) {
        this.node = node;
        this.membership = membership;
        this.onAnswer = onAnswer;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // failures are logged
    void start() {
        thread.scheduleWithFixedDelay(this::check, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns whether the member with this id responds, or null if it has not been asked. */
    @Nullable
    Boolean answers(String id) {
        Contact contact = contacts.get(id);
        return contact == null ? null : contact.answers;
    }

    private void check() {
        try {
            RaftServer.Division division = node.division();
            if (division == null) {
                return;
            }
            List<RaftPeer> peers = new ArrayList<>(division.getRaftConf().getCurrentPeers());
            logMembers(
                    peers.stream().map(peer -> peer.getId().toString()).sorted().toList());
            logLeader(node.leader(), division.getInfo().getCurrentTerm());
            contacts.keySet().retainAll(members);
            peers.removeIf(peer -> peer.getId().equals(division.getId()));
            peers.forEach(peer -> contacts.computeIfAbsent(peer.getId().toString(), Contact::new)
                    .ask(node.addresses().of(peer)));
        } catch (RuntimeException e) {
            if (!thread.isShutdown()) {
                LOG.warn("cannot check the other members", e);
            }
        }
    }

    private void logMembers(List<String> now) {
        if (!now.equals(members)) {
            LOG.info("the members are {}", String.join(", ", now));
        }
        members = now;
    }

    private void logLeader(@Nullable RaftPeer peer, long term) {
        String now = peer == null ? null : MemberIds.nameOf(peer.getId().toString()) + " (term " + term + ")";
        if (now == null && leader != null) {
            LOG.warn("this node has no leader; the last one was {}", leader);
        } else if (!Objects.equals(now, leader)) {
            LOG.info("the leader is {}", now);
        }
        leader = now;
    }

    /** Describes the responding members, counting this node, and what that means for stopping another one. */
    private String tolerance() {
        long responding = members.stream()
                .filter(id -> !Objects.equals(answers(id), false))
                .count();
        long spare = responding - (members.size() / 2 + 1);
        return responding + " of " + members.size() + " members remain"
                + (spare < 0 ? ", which is no majority" : spare == 0 ? ", so do not stop another node" : "");
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    private final class Contact {
        private final String id;
        private boolean isAsking;
        private volatile @Nullable Boolean answers;

        Contact(String id) {
            this.id = id;
        }

        @SuppressWarnings("FutureReturnValueIgnored") // onResult handles failures
        void ask(String address) {
            if (!isAsking) {
                membership
                        .handshake(address)
                        .whenCompleteAsync((answer, failure) -> onResult(address, answer, failure), thread);
                isAsking = true;
            }
        }

        private void onResult(String address, @Nullable NodeHandshake answer, @Nullable Throwable failure) {
            isAsking = false;
            boolean wasSilent = Objects.equals(answers, false);
            boolean isMember = membership.isFrom(id, answer);
            answers = isMember;
            if (!isMember && !wasSilent) {
                LOG.warn(
                        "member {} is not responding at {} ({}); {}",
                        MemberIds.nameOf(id),
                        address,
                        failure == null ? "the node there is not that member" : NodeLink.reason(failure),
                        tolerance());
            } else if (isMember && wasSilent) {
                LOG.info("member {} responds again", MemberIds.nameOf(id));
            }
            if (answer != null) {
                onAnswer.accept(answer);
            }
        }
    }
}
