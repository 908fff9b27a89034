package io.flomd.raft;

import static io.flomd.raft.LeaderProgress.SAMPLE_MILLIS;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides whether the followers of a leader are unable to call it. Raft does not notice that, because followers answer
 * on the connections that the leader has opened. The heartbeats of nodes do not show it either while the cluster is
 * idle. The evidence is the handshake that each member's {@link MemberWatch} sends at all times.
 *
 * <p>Time is counted in samples, so a pause of this process does not count. Thread-safe.
 */
final class IncomingCalls {
    /** Three handshakes in a row must be missing. */
    private static final long PATIENCE_MILLIS = 3 * MemberWatch.INTERVAL.toMillis();

    /**
     * The patience doubles with each resignation, up to this limit. If the followers cannot call anyone, this node is
     * elected again, and further resignations only interrupt its own clients.
     */
    private static final long MAX_PATIENCE_MILLIS = 64 * PATIENCE_MILLIS;

    /** The members that are expected to call, by member id. */
    private final Map<String, Silence> silences = new HashMap<>();

    private static final class Silence {
        long millis;
        long patienceMillis = PATIENCE_MILLIS;
    }

    /** Records that a member has answered a handshake. From then on, it is expected to call. */
    synchronized void onAnswer(String member) {
        silences.putIfAbsent(member, new Silence());
    }

    synchronized void onCall(String member) {
        silences.replace(member, new Silence());
    }

    /**
     * Takes the next sample. Returns whether this node must resign, because a majority of the voters follows it without
     * calling it.
     *
     * @param voters the ids of all voters
     * @param followers the ids of the voters that respond to this node as their leader
     */
    synchronized boolean check(List<String> voters, List<String> followers) {
        silences.keySet().retainAll(voters);
        silences.forEach((id, silence) -> silence.millis = followers.contains(id) ? silence.millis + SAMPLE_MILLIS : 0);
        List<Silence> overdue = silences.values().stream()
                .filter(silence -> silence.millis >= silence.patienceMillis)
                .toList();
        if (overdue.size() <= voters.size() / 2) {
            return false;
        }
        for (Silence silence : overdue) {
            silence.millis = 0;
            silence.patienceMillis = Math.min(MAX_PATIENCE_MILLIS, 2 * silence.patienceMillis);
        }
        return true;
    }
}
